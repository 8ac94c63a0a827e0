/** Saves what a worker has compiled for the next one. Vitest kills its workers, and Node then writes no compile cache. */

import { flushCompileCache } from "node:module";

import { beforeAll } from "vitest";

beforeAll(() => flushCompileCache());

/** Says whose share of the hosts' turns and time a container uses. */

import type { ContainerSpec } from "../gen/godwit/v1/spec.ts";
import { isIsolated } from "./isolation.ts";
import { projectOfSpec } from "./rights.ts";

/** The isolated containers of one project are a tenant. Other containers are trusted, and belong to none. */
export const tenantOf = (spec: ContainerSpec | undefined): string | undefined =>
  isIsolated(spec) ? projectOfSpec(spec) : undefined;

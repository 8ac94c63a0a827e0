/**
 * Fuzzes dumps from another host, which are compared with this host's own containers before they are
 * restored.
 */

import { readdirSync, readFileSync } from "node:fs";

import { readImage } from "../../../agent/migration/admission/image.ts";
import { checkTasks } from "../../../agent/migration/admission/tasks.ts";
import { fieldsOf, imageEntries } from "../../../agent/criu/dump-files/image-entries.ts";
import { holds, readOrRefuse, type Target } from "../target.ts";

const FOLDER = new URL("../../../agent/migration/admission/fixture/redis/", import.meta.url);
const FILES = readdirSync(FOLDER).map((name) => [name, readFileSync(new URL(name, FOLDER))] as const);

const CORE = 0x5505_3847;
const Thread = { core: 5, credentials: 10, noNewPrivileges: 18 } as const;
const RULES = {
  capabilities: new Set(Array.from({ length: 32 }, (_, number) => number)),
  mounts: new Map(),
  covers: [],
  noNewPrivileges: true,
  hasUserNamespace: false,
  mayMount: false,
  isUnconfined: false,
  ioUring: false,
  isGuest: false,
  isIsolated: false,
  label: undefined,
  limits: { nice: 0, realtime: 0 },
};

export const target: Target = {
  /** The first byte chooses which of the container's files the rest replaces. */
  check: (input) => {
    const [changed = ""] = FILES[(input[0] ?? 0) % FILES.length] ?? [];
    const files = new Map<string, Buffer>([...FILES, [changed, input.subarray(1)]]);
    const image = readOrRefuse(() => readImage(files.keys(), (name) => files.get(name) ?? Buffer.alloc(0)));
    if (image === undefined || readOrRefuse(() => checkTasks(image, RULES)) === undefined) return;
    // Read the file like CRIU, which uses the last of several values and does not know Godwit's rules.
    const [core = new Uint8Array(0)] = imageEntries(files.get("core-1.img") ?? Buffer.alloc(0), CORE);
    const thread = fieldsOf(core).bytes.get(Thread.core) ?? new Uint8Array(0);
    const credentials = fieldsOf(thread).bytes.get(Thread.credentials) ?? new Uint8Array(0);
    holds(fieldsOf(credentials).numbers.get(Thread.noNewPrivileges) === 1, "nobody gets new privileges");
  },
  seeds: () => FILES.map(([, content], index) => Buffer.concat([Buffer.of(index), content])),
};

/**
 * Bugs in the order of a move's steps, each with a row of the fault matrix that must find it. The simulation
 * cannot find these, because it replaces the code that drives CRIU.
 */

import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import type { Rewritten } from "../sim/plant.ts";

/** File in a host's state folder that names the bug with which its next agent starts. */
export const BUG_FILE = "planted-bug";

/** Source of a wait that makes a planted race go wrong every time. */
const A_WHILE = "new Promise((resolve) => setTimeout(resolve, 500))";

export const PLANTED: readonly (Rewritten & { readonly row: string })[] = [
  {
    name: "freeze-unrecorded",
    what: "The source freezes the container without having written that down",
    row: "source, after phase FROZEN: kill agent",
    rewrites: [
      {
        file: "agent/migration/source/frozen-copy.ts",
        line: 'recordFrozen(this.#copy, "no");',
        instead: "",
      },
    ],
  },
  {
    name: "dump-before-freeze",
    what: "CRIU goes on from its first notification without waiting for the freeze",
    row: "source, before status frozen:no: cancel",
    rewrites: [
      {
        file: "agent/criu/criu.ts",
        line: "await inputs.onBegun();",
        instead: "setTimeout(() => void inputs.onBegun().catch(() => undefined), 500);",
      },
    ],
  },
  {
    name: "connections-held-unrecorded",
    what: "The source holds off new connections before it has written down that it freezes the container",
    row: "source, before status frozen:no: kill agent",
    rewrites: [
      {
        file: "agent/migration/source/frozen-copy.ts",
        line: 'recordFrozen(this.#copy, "no");',
        instead: 'this.#parts.sockets.plug.holdConnections(); recordFrozen(this.#copy, "no");',
      },
    ],
  },
  {
    name: "files-only-catch-up",
    what: "Files catch up before the freeze, and are not looked at in it",
    row: "container forks",
    rewrites: [
      {
        file: "agent/migration/source/frozen-copy.ts",
        line: "finish[name]()",
        instead: 'name === "files" ? Promise.resolve({}) : finish[name]()',
      },
    ],
  },
  {
    name: "last-writes-lost",
    what: "Pages that were written since the last round are not sent",
    row: "duplicate credits",
    rewrites: [
      {
        file: "agent/migration/pages/last-round.ts",
        line: ".filter(({ executable }) => !executable)",
        instead: ".filter(({ written }) => written === undefined)",
      },
    ],
  },
  {
    name: "last-round-before-freeze",
    what: "The work beside the dump begins while the container still runs",
    row: "duplicate credits",
    rewrites: [
      {
        file: "agent/migration/source/copy.ts",
        line: "() => frozen.beginParts()",
        instead: "() => undefined",
      },
      {
        file: "agent/migration/copy/freeze.ts",
        line: "this.#moments.seized.promise",
        instead: "Promise.resolve()",
      },
      {
        file: "agent/migration/source/copy.ts",
        line: "() => frozen.freeze()",
        instead: `() => (frozen.beginParts(), ${A_WHILE}).then(() => frozen.freeze())`,
      },
    ],
  },
  {
    name: "last-writes-not-awaited",
    what: "The last round ends with CRIU's dump, although the written pages have not been sent yet",
    row: "duplicate credits",
    rewrites: [
      {
        file: "agent/migration/pages/last-round.ts",
        line: "() => this.#sendWritten(written, dump)",
        instead: `() => void ${A_WHILE}.then(() => this.#sendWritten(written, dump)).catch(() => {})`,
      },
    ],
  },
  {
    name: "switch-not-awaited",
    what: "The target lets the container run before the log has given it over",
    row: "target, before phase RESTORED: cut target|scheduler",
    rewrites: [
      {
        file: "agent/migration/target/restore.ts",
        line: "() => dump.awaitSwitch()",
        instead: `() => progress.enter("${MigrationPhase.RESTORED}")`,
      },
    ],
  },
  {
    name: "dead-pager-unnoticed",
    what: "A restore waits for a pager that has died",
    row: "pause filler, and kill it in the restore",
    rewrites: [
      {
        file: "agent/migration/target/restoration.ts",
        line: 'received.pager?.died.addEventListener("abort", this.#abort, { once: true });',
        instead: "",
      },
    ],
  },
];

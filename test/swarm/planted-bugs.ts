/** Bugs that clients would notice, which the swarm must find. */

import type { Rewritten } from "../sim/plant.ts";
import type { SwarmOptions } from "./run.ts";

export interface Planted extends Rewritten {
  /** Where to look for it, such as `{ kinds: ["closed-unsent"], freezes: ["precopy", "sleep"] }`. */
  readonly search: Partial<Pick<SwarmOptions, "ways" | "kinds" | "freezes" | "drowsy">>;
}

export const PLANTED: readonly Planted[] = [
  {
    name: "last-bytes",
    what: "a move leaves the connections behind that the program has closed",
    rewrites: [
      {
        file: "agent/migration/connections/carried.ts",
        line: "!isArriving(connection) && !isOver(connection)",
        instead: "false",
      },
    ],
    search: { ways: ["published"], kinds: ["closed-unsent", "closed-slow-reader"] },
  },
  {
    name: "handshakes",
    what: "a move leaves half-done handshakes behind",
    rewrites: [
      {
        file: "agent/migration/connections/carried.ts",
        line: "restoreArriving(all.filter(isArriving), ",
        instead: "restoreArriving(all.filter(({ stage }) => stage === OwnerlessStage.WAITING), ",
      },
    ],
    search: { ways: ["published"], kinds: ["syn-recv", "quick"] },
  },
  {
    name: "refused-for-handshakes",
    what: "a connection that waits to be accepted gets the move refused after the freeze",
    rewrites: [{ file: "agent/criu/criu.ts", line: "tcpSkipInFlight: true,", instead: "" }],
    search: { ways: ["published"], kinds: ["unaccepted", "quick"] },
  },
  {
    name: "clean-end",
    what: "a connection that was reset reads as closed after a move",
    rewrites: [
      {
        file: "agent/migration/connections/owned-sockets.ts",
        line: "hasError(socket.descriptor)",
        instead: "false",
      },
    ],
    search: { ways: ["outbound"], kinds: ["reset-unread", "reset-read"] },
  },
  {
    name: "asleep-on-request",
    what: "a container falls asleep while a client waits for its answer",
    rewrites: [
      {
        file: "agent/runtime/network/waiting-clients.ts",
        line: "return known.open.size > 0 || ",
        instead: "return ",
      },
    ],
    search: { ways: ["published"], kinds: ["quick"], freezes: [], drowsy: "yes" },
  },
];

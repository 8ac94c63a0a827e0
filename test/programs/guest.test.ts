/** Moves a whole Debian server with systemd while its services are in use (`npm run test:guests`). */

import { afterAll, beforeAll, test } from "vitest";

import { TestCluster } from "../e2e/cluster.ts";
import { expectServerMoves, MOVES } from "./guest-server.ts";
import { importImages } from "./program.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2);
  await importImages(cluster, "guest");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test.each([
  ["plain", []],
  ["sandboxed", ["--cap-add", "SYS_ADMIN"]],
])(
  `a Debian server with %s units moves ${MOVES} times: none restarts, and no client loses anything`,
  (_, flags) => expectServerMoves(cluster, flags),
  1_800_000,
);

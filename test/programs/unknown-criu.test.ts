/** Runs hosts with a CRIU that calls itself a release that Godwit does not know: `npm run test:long -- programs`. */

import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { criuVersion } from "../../agent/criu/criu.ts";
import { type MoveRow, PREFIX, REDIS_COMMAND, TestCluster } from "../e2e/cluster.ts";

test("it passes the self-test, is named by status, and moves a container", async () => {
  using folder = mkdtempDisposableSync(`${PREFIX}/unknown-criu-`);
  const [own, criuPath] = [`${PREFIX}/tools/bin/criu`, `${folder.path}/criu`];
  const known = await criuVersion(own);
  const unknown = known.replace(/\d$/, "9");
  const program = readFileSync(own, "latin1").replaceAll(`${known}\0`, `${unknown}\0`);
  writeFileSync(criuPath, program, { encoding: "latin1", mode: 0o755 });

  await using cluster = await TestCluster.start(2, { agentSettings: { criuPath } });
  const { warnings } = await cluster.json<{ warnings: string[] }>("status");
  expect(warnings).toContainEqual(expect.stringContaining(unknown));
  await cluster.must("run", "--node", "n1", "cache", "redis", "--", ...REDIS_COMMAND);
  expect(await cluster.json<MoveRow>("move", "cache", "n2")).toMatchObject({
    state: "finished",
    verified: true,
  });
});

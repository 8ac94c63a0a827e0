/** Programs whose data depends on locks, or on positions in folders. */

import { afterAll, beforeAll, expect, test } from "vitest";

import { TestCluster, until } from "../e2e/cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2, { images: {}, verifyMoves: false, ownFileSystems: false });
  await cluster.importImages("stores");
});
afterAll(() => cluster[Symbol.asyncDispose]());

const run = (name: string, script: string, ...flags: string[]): Promise<string> =>
  cluster.must(
    ...`run --node n1 --restart never --stop-signal KILL --memory 1g`.split(" "),
    ...flags,
    name,
    "stores",
    "--",
    "sh",
    "-c",
    `${script}; touch /done; sleep 99999`,
  );
const appears = (name: string, path: string): Promise<string> =>
  until(path, () => cluster.sh(name, `ls ${path}`), 300_000);

const WRITERS = `cd /data; sqlite3 db 'pragma journal_mode=wal; create table t(n); insert into t values(0)'
  orders() { until [ -e /stop ]; do echo 'begin immediate; update t set n = n + 1 returning n;'; sleep 0.05; echo 'commit;'; sleep 0.05; done; }
  for one in 1 2; do lmdb-count >lmdb-$one 2>&1 & orders | sqlite3 -cmd '.timeout 300000' db >sqlite-$one 2>&1 & done; wait`;

test("two writers each of LMDB and of SQLite lose no commit in twenty moves and twenty sleeps", async () => {
  await run("writers", WRITERS, "--volume", "data:/data:size=400m");
  await appears("writers", "/data/sqlite-2");
  for (let round = 0; round < 20; round += 1) {
    await cluster.must("move", "writers", round % 2 === 0 ? "n2" : "n1");
    await cluster.must("sleep", "writers");
    await cluster.must("wake", "writers");
  }
  await cluster.sh("writers", "touch /stop");
  await appears("writers", "/done");
  for (const store of ["lmdb", "sqlite"]) {
    // A lost commit shows as a number that two writers have printed.
    const counted = (
      await cluster.sh("writers", `cd /data; test -s ${store}-1 -a -s ${store}-2 && sort -n ${store}-?`)
    )
      .trim()
      .split("\n");
    expect(counted.length).toBeGreaterThan(100);
    expect(counted, store).toEqual(counted.map((_, at) => `${at + 1}`));
  }
});

/** Both go through all files again and again, and note how many they have seen. */
const READERS = `mkdir -p /tree/large; cd /tree/large; seq 50000 | xargs touch
  for folder in $(seq 50); do mkdir ../$folder; cd ../$folder; seq 1000 | xargs touch; done; cd /
  until [ -e /stop ]; do gnu-tar -c tree | gnu-tar -t | grep -c '[0-9]$' >>/tar; done &
  until [ -e /stop ]; do rsync -r --dry-run --out-format=%n tree copy | grep -c '[0-9]$' >>/rsync; done; wait`;

test("tar and rsync miss none of 100,000 files in a move", async () => {
  await run("readers", READERS);
  await appears("readers", "/tar /rsync");
  await cluster.must("move", "readers", "n2");
  await cluster.sh("readers", "touch /stop");
  await appears("readers", "/done");
  for (const log of ["/tar", "/rsync"])
    expect(await cluster.sh("readers", `sort -u ${log}`), log).toBe("100000\n");
});

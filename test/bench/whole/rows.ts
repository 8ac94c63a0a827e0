/** Measures each row of the benchmark and its baseline in turns, because a machine's speed drifts. */

import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { REDIS_COMMAND, until } from "../../e2e/cluster.ts";
import { slowLinkTo } from "../../e2e/slow-link.ts";
import { commitsPerSecond, runCommitter, startCommitter } from "../commits.ts";
import { postgres, redis } from "../database-subjects.ts";
import { enginesOf, firstOutputMs, hostForEngines } from "../engines.ts";
import { feltIn } from "../requests.ts";
import { median } from "../statistics.ts";
import { copyMs } from "../whole-move.ts";
import { type Move, type Stage, timed } from "./stage.ts";

export type Figure = readonly [what: string, godwit: number, against: string, baseline: number];
type Row = (stage: Stage, times: number) => AsyncGenerator<Figure>;

export const UNIT = "an empty redis's pause";
const DRAINED = 30;
/** A round takes the median of this many starts, because any other work of the machine shows in a single one. */
const STARTS = 5;
const VOLUME = "--volume db:/data:size=20g ";
/** Makes COUNT files of BYTES random bytes in FOLDER, a hundred in each folder. */
const MAKE_FILES = `import os, sys
folder, count, size = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
for at in range(count):
    if at % 100 == 0: os.makedirs(f"{folder}/{at // 100}")
    with open(f"{folder}/{at // 100}/{at}", "wb") as file: file.write(os.urandom(size))`;
/** Rewrites 400 MiB of random bytes at 200 MiB/s. It does not make up for time in which it could not run. */
const REWRITE = `import os, random, time
M = 2 ** 20
memory, noise = memoryview(bytearray(400 * M)), memoryview(os.urandom(4 * M))
while True:
    for at in range(400):
        began, start = time.time(), random.randrange(3 * M)
        memory[at * M:(at + 1) * M] = noise[start:start + M]
        time.sleep(max(0, began + 0.005 - time.time()))`;
/** Writes and syncs for five seconds, and prints the milliseconds of the longest call. */
const LONGEST_WRITE = `import os, time
file, end, longest = os.open("/data/log", os.O_CREAT | os.O_WRONLY | os.O_DSYNC), time.time() + 5, 0
while (began := time.time()) < end:
    os.write(file, bytes(512))
    longest = max(longest, time.time() - began)
    time.sleep(0.005)
print(longest * 1000)`;

const forecasts = ({ blackoutMs, predicted, totalMs }: Move): Figure[] => [
  ["whole move, ms", totalMs, "its forecast", predicted.totalMs],
  ["blackout, ms", blackoutMs, "its forecast", predicted.blackoutMs],
];

const files = (flags: string, count: number, bytes: number): Row =>
  async function* (stage, times) {
    const make = (folder: string): string[] => ["python3", "-c", MAKE_FILES, folder, `${count}`, `${bytes}`];
    await stage.use("python");
    await stage.shell('"$@"', ...make("plain/from"));
    for (let at = 0; at < times; at += 1) {
      await stage.godwit(`run --node n1 --stop-signal KILL ${flags}db python -- sleep 9999`);
      await stage.godwit("exec db --", ...make("/data"));
      await stage.settle();
      const copy = `cd plain; mkdir ${at}; tar -C from -c . | tar -C ${at} -x; sync -f .`;
      const tarMs = await timed(() => stage.shell(copy));
      const move = await stage.move();
      yield* [["whole move, ms", move.totalMs, "tar and a sync", tarMs] as const, ...forecasts(move)];
      await stage.clear();
    }
    await stage.shell("rm -r --one-file-system plain");
  };

const memory: Row = async function* (stage, times) {
  await stage.use("redis");
  for (let at = 0; at < times; at += 1) {
    await (await redis(stage.cluster, { megabytes: 1024 }))[Symbol.asyncDispose]();
    await stage.settle();
    const move = await stage.move();
    assert.equal(move.way, "nats");
    await stage.settle();
    yield* [
      ["whole move, ms", move.totalMs, "a TCP copy", await copyMs(stage.cluster, move.memoryBytes)] as const,
      ...forecasts(move),
    ];
    await stage.settle();
    const write = `dd if=/dev/zero of=plain bs=1M count=${Math.round(move.memoryBytes / 2 ** 20)} conv=fsync`;
    yield [
      "falling asleep, ms",
      await timed(() => stage.godwit("sleep db")),
      "dd and a sync",
      await timed(() => stage.shell(write)),
    ];
    await stage.shell("rm plain");
    await stage.clear();
  }
};

const busyPostgres: Row = async function* (stage, times) {
  const { cluster } = stage;
  await stage.use("postgres");
  await stage.godwit("run --node n3 --stop-signal KILL client postgres -- sleep 99999");
  await using _ = await slowLinkTo(cluster, "n2", "1gbit");
  // The link limits a plain copy, so a part of the bytes gives its pace.
  const msPerByte = (await copyMs(cluster, 5e8)) / 5e8;
  for (let at = 0; at < times; at += 1) {
    const figures: Figure[] = [];
    {
      await using subject = await postgres(cluster, 1024, { clients: 32, pace: "" });
      const fileBytes = parseInt(await cluster.sh("db", "du -sk $PGDATA")) * 1024;
      await subject.during(async () => {
        await delay(3_000);
        const move = await stage.move();
        figures.push(
          ["whole move, ms", move.totalMs, "a TCP copy", (move.memoryBytes + fileBytes) * msPerByte],
          ...forecasts(move),
        );
      });
    }
    yield* figures;
    await stage.clear();
  }
  await stage.godwit("rm -f client");
};

const rewriter: Row = async function* (stage, times) {
  await stage.use("python");
  await using _ = await slowLinkTo(stage.cluster, "n2", "1gbit");
  for (let at = 0; at < times; at += 1) {
    await stage.godwit("run --node n1 --stop-signal KILL db python -- python3 -c", REWRITE);
    await delay(4_000);
    const move = await stage.move();
    yield* [
      ["sent, MB", move.sentBytes / 1e6, "its memory", move.memoryBytes / 1e6] as const,
      ...forecasts(move),
    ];
    await stage.clear();
  }
};

/** Returns how long the client of an empty redis waits in a move. */
async function unitMs(stage: Stage): Promise<number> {
  const waits: number[] = [];
  {
    await using subject = await redis(stage.cluster, {});
    for (const node of ["n2", "n1", "n2", "n1", "n2"]) {
      const askedAtMs = Date.now();
      const requests = await subject.during(async () => void (await stage.godwit(`move db ${node}`)));
      waits.push(feltIn(requests, askedAtMs).waitMs);
    }
  }
  await stage.clear();
  return median(waits);
}

const drain: Row = async function* (stage, times) {
  const names = Array.from({ length: DRAINED }, (_, at) => `small-${at}`);
  for (let at = 0; at < times; at += 1) {
    const pauseMs = await unitMs(stage);
    for (const name of names)
      await stage.godwit(`run --node n1 --memory 64m ${name} redis --`, ...REDIS_COMMAND);
    await stage.settle();
    const draining = stage.cluster.json<{ expectedMs: number }>("node", "drain", "n1");
    const drainMs = await timed(() => draining);
    yield ["time for each, ms", drainMs / DRAINED, UNIT, pauseMs];
    yield ["whole drain, ms", drainMs, "its forecast", (await draining).expectedMs];
    const moves = await stage.cluster.json<Move[]>("migrations", "--limit", `${DRAINED}`);
    yield ["blackout, ms", median(moves.map(({ blackoutMs }) => blackoutMs)), UNIT, pauseMs];
    await stage.trace(moves[DRAINED / 2]);
    await stage.godwit("rm -f", ...names);
    await stage.godwit("node uncordon n1");
  }
};

const manyFiles: Row = async function* (stage, times) {
  const pauseMs = await unitMs(stage);
  await stage.use("python");
  await stage.godwit(`run --node n1 --stop-signal KILL ${VOLUME}db python -- sleep 9999`);
  await stage.godwit("exec db -- python3 -c", MAKE_FILES, "/data", "100000", "100");
  await stage.settle();
  for (let at = 0; at < times; at += 1)
    yield ["blackout, ms", (await stage.move(at % 2 === 0 ? "n2" : "n1")).blackoutMs, UNIT, pauseMs];
  const longestWriteMs = async (): Promise<number> =>
    Number(await stage.godwit("exec db -- python3 -c", LONGEST_WRITE));
  await stage.settle();
  const aloneMs = await longestWriteMs();
  await stage.godwit("volume copies db 2");
  await until("the replica", async () => / [0-2]s old/.test(await stage.godwit("volume ls")), 300_000);
  await stage.settle();
  for (let at = 0; at < times; at += 1)
    yield ["longest write with a replica, ms", await longestWriteMs(), "without one", aloneMs];
  await stage.clear();
};

const commits: Row = async function* (stage, times) {
  const { cluster } = stage;
  await stage.use("postgres");
  await startCommitter(cluster, "db", "size=20g");
  await startCommitter(cluster, "folder");
  await runCommitter(cluster, "disk", "--disk 4g");
  await stage.settle();
  for (let at = 0; at < times; at += 1) {
    // A disk's speed drifts within seconds, so each of the three has each place in the order once.
    const rates = { db: 0, folder: 0, disk: 0 };
    for (const name of ["db", "folder", "disk", "folder", "disk", "db", "disk", "db", "folder"] as const)
      rates[name] += (await commitsPerSecond(cluster, name)) / 3;
    yield ["on a volume", rates.db, "in a folder", rates.folder];
    yield ["with --disk", rates.disk, "in a folder", rates.folder];
  }
  await stage.godwit("rm -f folder disk");
  await stage.clear();
};

const start: Row = async function* ({ cluster }, times) {
  using shared = mkdtempDisposableSync("/dev/shm/godwit-bench-");
  await using host = hostForEngines(cluster);
  const [godwit, podman] = await enginesOf(cluster, host, shared.path);
  if (godwit === undefined || podman === undefined) return;
  // The first start unpacks the image.
  for (const engine of [godwit, podman]) await firstOutputMs(engine);
  for (let at = 0; at < times; at += 1) {
    const [ours, theirs]: [number[], number[]] = [[], []];
    while (ours.length < STARTS) {
      ours.push(await firstOutputMs(godwit));
      theirs.push(await firstOutputMs(podman));
    }
    yield ["time, ms", median(ours), "podman", median(theirs)];
  }
};

export const ROWS: Readonly<Record<string, Row>> = {
  "start to first output": start,
  "commits a second": commits,
  "a drain of 30 small containers": drain,
  "1 GB in large files, volume": files(VOLUME, 16, 2 ** 26),
  "50,000 small files, volume": files(VOLUME, 50_000, 2_000),
  "50,000 small files, no volume": files("", 50_000, 2_000),
  "1 GB of memory": memory,
  "400 MB rewritten, 1 Gbit/s": rewriter,
  "busy PostgreSQL, 1 Gbit/s": busyPostgres,
  "100,000 files, volume": manyFiles,
};

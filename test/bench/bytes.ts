/**
 * npm run bench -- bytes [--megabytes 96] [--moves 3]
 *
 * Compares what a first move sends with the content that there is to send: the pages of the container's memory that
 * are not zero, as one zstd stream of level 3. A redis is filled with what the row says, and each move goes to a
 * host that has nothing of it. Everything that is sent counts: pages, files, the log and CRIU's own records.
 * Asserts nothing.
 */

import { closeSync, openSync, readFileSync, readSync } from "node:fs";
import { once } from "node:events";
import { parseArgs } from "node:util";
import { constants, createZstdCompress } from "node:zlib";

import { AS_IN_PRODUCTION, type MoveRow, REDIS_COMMAND, TestCluster, until } from "../e2e/cluster.ts";
import { median } from "./statistics.ts";
import { printedAtEnd } from "./table.ts";

const PAGE_BYTES = 4096;
const LEVEL = 3;
const ZERO = Buffer.alloc(PAGE_BYTES);
const MIB = 1024 * 1024;
/**
 * Bits of Documentation/admin-guide/mm/pagemap.rst: the page is present or swapped; it belongs to a file or
 * is shared.
 */
const HAS_CONTENT = 0b11n << 62n;
const OF_FILE = 1n << 61n;

const { values } = parseArgs({
  options: { megabytes: { type: "string", default: "96" }, moves: { type: "string", default: "3" } },
});
const megabytes = Number(values.megabytes);
const moves = Number(values.moves);

/** Lua scripts that each return a value of about 4 KB. */
const CONTENTS: Readonly<Record<string, string>> = {
  "records of a table":
    'local t = {} for j = 1, 48 do t[j] = string.format(\'{"id":%d,"name":"user-%d","score":%.4f,"since":"2026-%02d-%02d"}\', i * 48 + j, math.random(100000), math.random(), math.random(12), math.random(28)) end return table.concat(t)',
  "random bytes":
    "local t = {} for j = 1, 512 do t[j] = string.char(math.random(0, 255), math.random(0, 255), math.random(0, 255), math.random(0, 255), math.random(0, 255), math.random(0, 255), math.random(0, 255), math.random(0, 255)) end return table.concat(t)",
  "one text over and over": 'return string.rep(string.format("%08d", i), 512)',
  zeros: "return string.rep(string.char(0), 4096)",
};
const fill = (content: string): string =>
  `local function value(i) ${content} end for i = 1, ${(megabytes * MIB) / PAGE_BYTES} do redis.call("set", "k" .. i, value(i)) end`;

interface Memory {
  readonly contentPages: number;
  readonly zeroPages: number;
  readonly zstdBytes: number;
}

/** Counts the pages that belong to the processes alone, as CRIU dumps them. */
async function memoryOf(pids: readonly number[]): Promise<Memory> {
  const zstd = createZstdCompress({ params: { [constants.ZSTD_c_compressionLevel]: LEVEL } });
  let zstdBytes = 0;
  zstd.on("data", (piece: Buffer) => (zstdBytes += piece.length));
  const ended = once(zstd, "end");
  let contentPages = 0;
  let zeroPages = 0;
  for (const pid of pids)
    for (const page of ownPages(pid)) {
      if (page.equals(ZERO)) zeroPages += 1;
      else {
        contentPages += 1;
        if (!zstd.write(Buffer.from(page))) await once(zstd, "drain");
      }
    }
  zstd.end();
  await ended;
  return { contentPages, zeroPages, zstdBytes };
}

function* ownPages(pid: number): Generator<Buffer> {
  const [memory, pagemap] = [openSync(`/proc/${pid}/mem`, "r"), openSync(`/proc/${pid}/pagemap`, "r")];
  const [page, entry] = [Buffer.alloc(PAGE_BYTES), Buffer.alloc(8)];
  try {
    for (const line of readFileSync(`/proc/${pid}/maps`, "utf8").trim().split("\n")) {
      const [, from = "0", to = "0"] = /^([0-9a-f]+)-([0-9a-f]+) r/.exec(line) ?? [];
      if (/\[v(var|dso|syscall)/.test(line)) continue;
      for (let at = Number(`0x${from}`); at < Number(`0x${to}`); at += PAGE_BYTES) {
        if (readSync(pagemap, entry, 0, 8, (at / PAGE_BYTES) * 8) !== 8) continue;
        const bits = entry.readBigUInt64LE();
        if ((bits & HAS_CONTENT) === 0n || (bits & OF_FILE) !== 0n) continue;
        if (readSync(memory, page, 0, PAGE_BYTES, at) === PAGE_BYTES) yield page;
      }
    }
  } finally {
    closeSync(memory);
    closeSync(pagemap);
  }
}

using table = printedAtEnd();
await using cluster = await TestCluster.start(2, AS_IN_PRODUCTION);
for (const [name, content] of Object.entries(CONTENTS)) {
  const rows: { readonly memory: Memory; readonly sentBytes: number }[] = [];
  for (let turn = 0; turn < moves; turn += 1) {
    await cluster.must("run", "--node", "n1", "--memory", "1g", "full", "redis", "--", ...REDIS_COMMAND);
    await until("redis to answer", async () => {
      const { code } = await cluster.cli(["exec", "full", "--", "redis-cli", "eval", fill(content), "0"]);
      return code === 0;
    });
    const { id } = await cluster.container("full");
    const memory = await memoryOf(cluster.processesOn("n1", id));
    const { sentBytes } = await cluster.json<MoveRow>("move", "full", "n2");
    rows.push({ memory, sentBytes });
    await cluster.must("rm", "--force", "full");
  }
  const ratios = rows.map(({ memory, sentBytes }) => sentBytes / memory.zstdBytes);
  const of = (figure: (row: (typeof rows)[number]) => number): number => median(rows.map(figure)) / MIB;
  table.push({
    "filled with": name,
    "content, MiB": of(({ memory }) => memory.contentPages * PAGE_BYTES),
    "zeros, MiB": of(({ memory }) => memory.zeroPages * PAGE_BYTES),
    "zstd, MiB": of(({ memory }) => memory.zstdBytes),
    "sent, MiB": of(({ sentBytes }) => sentBytes),
    "times zstd": median(ratios),
    "at worst": Math.max(...ratios),
  });
  console.log(`${name}: ${median(ratios).toFixed(2)} times`);
}

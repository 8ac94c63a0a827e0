import { readdirSync, readFileSync, statSync } from "node:fs";

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";

import { type MoveRow, REDIS_COMMAND, TestCluster, until } from "./cluster.ts";

const KEYS = 110;
/** Writes values of 1 MB that do not compress. */
const fill = (first: number, last: number): string =>
  `for key in $(seq ${first} ${last}); do head -c 1000000 /dev/urandom | redis-cli -x set key:$key; done`;
const DIGEST = `
  local digest = ''
  for key = 1, ${KEYS} do digest = redis.sha1hex(digest .. redis.call('get', 'key:' .. key)) end
  return digest`;

describe("a container that is moved back to a host that it left a minute ago", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.borrow();
  });
  beforeEach(async () => {
    await cluster.must("run", "--node", "n1", "--memory", "512m", "there", "redis", "--", ...REDIS_COMMAND);
    await cluster.untilRedisAnswers("there");
    await inside("sh", "-c", fill(1, KEYS));
  });
  afterEach(() => cluster.cli(["rm", "--force", "there"]));
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  const inside = async (...command: string[]): Promise<string> =>
    (await cluster.must("exec", "there", "--", ...command)).trim();
  const digestNow = (): Promise<string> => inside("redis-cli", "eval", DIGEST, "0");
  /** Held memory is used only where it is faster than the link. */
  const move = (to: string): Promise<MoveRow> =>
    cluster.json<MoveRow>("move", "there", to, "--bandwidth", "10m");
  const heldOn = (node: string): string[] => {
    const folder = `${cluster.dev.node(node).dataDir}/held-memory`;
    return readdirSync(folder).map((file) => `${folder}/${file}`);
  };

  test("sends almost nothing if it was idle, and otherwise little more than what it has written", async () => {
    const digest = await digestNow();
    const away = await move("n2");
    expect(away).toMatchObject({ state: "finished", reusedBytes: 0 });
    expect(away.memoryBytes).toBeGreaterThan(100e6);
    const [file = ""] = await until("the memory that n1 holds", () => {
      const files = heldOn("n1");
      return files.length > 0 && files;
    });
    expect(statSync(file).mode & 0o777).toBe(0o600);
    // This is a part of a key's name in the container's memory, so it must not be readable in the file.
    expect(readFileSync(file).includes("key:77")).toBe(false);

    const returns: MoveRow[] = [];
    for (const to of ["n1", "n2", "n1"]) returns.push(await move(to));
    expect(await digestNow()).toBe(digest);
    const shares = returns.map(({ sentBytes, memoryBytes }) => sentBytes / memoryBytes).sort((a, b) => a - b);
    process.stdout.write(
      `moved back, of its memory: ${shares.map((share) => `${(share * 100).toFixed(2)} %`).join(", ")}\n`,
    );
    // On a busy machine, a single move may find fewer held pages.
    expect(shares[1]).toBeLessThan(0.05);
    for (const { state } of returns) expect(state).toBe("finished");

    await inside("sh", "-c", fill(1, 10));
    const changed = await digestNow();
    expect(changed).not.toBe(digest);
    const back = await move("n2");
    expect(await digestNow()).toBe(changed);
    expect(back.sentBytes).toBeGreaterThan(9e6);
    expect(back.sentBytes).toBeLessThan(0.6 * back.memoryBytes);
    expect(back.reusedBytes).toBeGreaterThan(0.4 * back.memoryBytes);

    await until("the memory that n1 holds", () => heldOn("n1").length > 0);
    await cluster.must("rm", "--force", "there");
    await until("its memory to be gone", () => heldOn("n1").length + heldOn("n2").length === 0);
  });
});

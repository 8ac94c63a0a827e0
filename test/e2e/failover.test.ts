/** Tests hosts that vanish or are cut off: one copy of a container runs, or none, but never two. */

import { execFile } from "node:child_process";
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { cutOff } from "../faults/partition.ts";
import { signal } from "../faults/faults.ts";
import { CONTROL_ADDRESS, netnsPrefix } from "../../services/dev/plan.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { type ContainerRow, REDIS_COMMAND, TestCluster, until } from "./cluster.ts";
import { SHARER } from "./workload-program.ts";
import { FS } from "./volume-kind.ts";

const run = promisify(execFile);
/** Beside other clusters on two cores, hosts lose a shorter one by themselves. */
const LEASE_MS = 6_000;
/**
 * The lease, a third of it as a margin, and the start take about 10 s together, but far longer on a busy
 * machine.
 */
const ELSEWHERE_WITHIN_MS = 60_000;
/** Lua scripts that fill redis's memory, and count how many values have changed. */
const FILLED_BYTES = 5_000 * 4_000;
const FILL = `for i = 1, 5000 do redis.call("set", "k" .. i, string.rep(string.format("%08d", i), 500)) end`;
const WRONG = `local n = 0; for i = 1, 5000 do if redis.call("get", "k" .. i) ~= string.rep(string.format("%08d", i), 500) then n = n + 1 end end return n`;
const COUNTER = ["sh", "-c", "i=0; while :; do i=$((i+1)); echo $i >/count; sleep 0.1; done"];

/** Returns the regular files of that name below a folder. */
const filesNamed = (folder: string, name: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.name === name && entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));

describe("lost hosts", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start(3, { leaseMs: LEASE_MS });
    await until("the fences to be armed", async () => {
      const nodes = await cluster.json<{ fence: string }[]>("node", "ls");
      return nodes.every(({ fence }) => fence === "armed");
    });
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  const row = async (name: string): Promise<ContainerRow> => await cluster.container(name);
  const idOf = async (name: string): Promise<string> => (await row(name)).id;
  /**
   * Returns the number to which the copy on this host has counted. It can be read while the copy is frozen.
   */
  const count = (node: string, id: string): number => {
    const file = join(cluster.dev.node(node).dataDir, "containers", id, "upper/count");
    return existsSync(file) ? Number(readFileSync(file, "utf8")) || 0 : 0;
  };
  const pidsBelow = (folder: string): number[] =>
    readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      if (entry.isDirectory()) return pidsBelow(join(folder, entry.name));
      if (entry.name !== "cgroup.procs") return [];
      return readFileSync(join(folder, entry.name), "utf8").split("\n").filter(Boolean).map(Number);
    });

  test("an agent that dies alone changes nothing", async () => {
    await cluster.must("run", "--node", "n1", "steady", "redis", "--", ...COUNTER);
    const id = await idOf("steady");
    const pid = await cluster.dev.node("n1").agentPid();
    signal(pid, "SIGKILL");
    const before = count("n1", id);
    await until("another agent to report", async () => {
      const now = await cluster.dev.node("n1").agentPid();
      const nodes = await cluster.json<{ name: string; state: string; lease: number }[]>("node", "ls");
      const n1 = nodes.find(({ name }) => name === "n1");
      return now !== pid && n1?.state === "ready" && n1.lease > LEASE_MS / 2;
    });
    expect(await row("steady")).toMatchObject({ node: "n1", state: "running", epoch: 1, restarts: 0 });
    await until("it to count on", () => count("n1", id) > before + 10);
    await cluster.must("rm", "-f", "steady");
  });

  test("commands that come while a checkpoint is taken wait for it", async () => {
    await cluster.must("run", "--node", "n1", "--stop-signal", "KILL", "asked", "redis", "--", ...COUNTER);
    const id = await idOf("asked");
    let isTaken = false;
    const taking = cluster.must("checkpoint", "create", "asked").finally(() => (isTaken = true));
    while (!isTaken && cluster.runningOn(id).length > 0) await delay(1);
    expect(await cluster.sh("asked", "echo here")).toBe("here\n");
    await taking;
    await cluster.must("rm", "-f", "asked");
  });

  test("a host that is cut off freezes its containers before any start elsewhere, and thaws the rest later", async () => {
    // This container has to wait for its host, because no user has allowed its files to be given up.
    await cluster.must("run", "--node", "n2", "waiting", "redis", "--", ...COUNTER);
    await cluster.must("run", "--node", "n2", "--failover", "auto", "moving", "redis", "--", ...COUNTER);
    const [waiting, moving] = [await idOf("waiting"), await idOf("moving")];
    const others = ["n1", "n3"];
    {
      await using _ = await cutOff(cluster, "n2", [
        CONTROL_ADDRESS,
        ...others.map((name) => cluster.dev.node(name).underlayAddress),
      ]);
      let seenRunning: string[] = [];
      let mostCopies = 0;
      const elsewhere = await until(
        "it to run elsewhere",
        async () => {
          const running = cluster.runningOn(moving);
          mostCopies = Math.max(mostCopies, running.length);
          seenRunning = [...new Set([...seenRunning, ...running])];
          const now = await row("moving");
          return now.state === "running" && now.node !== "n2" ? now.node : undefined;
        },
        ELSEWHERE_WITHIN_MS,
      );
      expect(mostCopies).toBeLessThan(2);
      expect(seenRunning.filter((node) => node !== "n2" && node !== elsewhere)).toEqual([]);
      // The first copy stopped counting before the second one began, and does not count any more.
      const last = count("n2", moving);
      await until("the second to count", () => count(elsewhere, moving) > 10);
      expect(count("n2", moving)).toBe(last);
      expect(cluster.runningOn(waiting)).toEqual([]);
      expect(await row("waiting")).toMatchObject({ node: "n2", state: "lost", epoch: 1 });
    }
    await until("the old copy to be removed", () => !cluster.isKnownOn("n2", moving));
    const stood = count("n2", waiting);
    await until("the other one to go on", () => count("n2", waiting) > stood);
    await until("ps to say so", async () => (await row("waiting")).state === "running");
    expect(await row("moving")).toMatchObject({ epoch: 2, state: "running" });
    // Hosts may also keep the files of containers that other tests have removed.
    const keptHere = async () =>
      (await cluster.json<{ id: string; container: string }[]>("kept", "ls")).filter(({ container }) =>
        ["moving", "waiting"].includes(container),
      );
    const kept = await keptHere();
    expect(kept).toMatchObject([{ container: "moving", node: "n2" }]);
    const [copy] = kept;
    await cluster.must("exec", "moving", "--", "touch", "/later");
    await cluster.must("stop", "moving");
    await cluster.must("kept", "restore", copy?.id ?? "");
    await until("it to run from its first files", async () => (await row("moving")).state === "running");
    expect(await row("moving")).toMatchObject({ node: "n2", epoch: 3 });
    expect((await cluster.cli(["exec", "moving", "--", "test", "-e", "/later"])).code).toBe(1);
    await until("its second files to be kept in turn", async () => {
      const [second] = await keptHere();
      return second !== undefined && second.id !== copy?.id;
    });
    await cluster.must("rm", "--force", "waiting", "moving");
  });

  interface CheckpointRow {
    readonly id: string;
    readonly state: string;
    readonly at: string;
    readonly keepers: string[];
    readonly blackoutMs: number;
    readonly sizeBytes: number;
    readonly wholeBytes: number;
    readonly base: string | null;
  }

  test("a container is restored with the memory and files of a checkpoint that builds on another one", async () => {
    await cluster.must("run", "--node", "n1", "--memory", "128m", "store", "redis", "--", ...REDIS_COMMAND);
    const redis = (...words: string[]): Promise<string> =>
      cluster.must("exec", "store", "--", "redis-cli", ...words);
    const inside = (script: string): Promise<string> =>
      cluster.must("exec", "store", "--", "sh", "-c", script);
    const kept = (node: string): string[] => readdirSync(join(cluster.dev.node(node).dataDir, "checkpoints"));
    await cluster.untilRedisAnswers("store");
    await redis("eval", FILL, "0");
    await redis("mset", "early", "then", "moment", "then");
    await inside("echo then >/early; echo then >/moment; echo then >/gone");
    const taken = await cluster.json<CheckpointRow>("checkpoint", "create", "store");
    expect(taken).toMatchObject({ state: "stored", keepers: ["n2", "n3"], base: null });
    expect(taken.blackoutMs).toBeGreaterThan(0);
    // The container continued as if nothing had happened.
    expect(await row("store")).toMatchObject({ node: "n1", state: "running", epoch: 1, restarts: 0 });
    await redis("set", "moment", "later");
    await inside("echo later >/moment; rm /gone");
    const second = await cluster.json<CheckpointRow>("checkpoint", "create", "store");
    expect(second).toMatchObject({ state: "stored", keepers: ["n2", "n3"], base: taken.id });
    expect(second.sizeBytes).toBeLessThan(taken.sizeBytes / 3);
    expect(second.wholeBytes).toBeGreaterThan(FILLED_BYTES);
    await redis("set", "moment", "latest");
    await inside("echo latest >/moment");
    const early = await cluster.cli(["checkpoint", "restore", second.id]);
    expect([early.code, early.stderr]).toEqual([3, expect.stringMatching(/godwit stop store/)]);
    await cluster.must("stop", "store");
    // The removed checkpoint is no longer listed, but its files are kept, because another checkpoint builds
    // on it.
    await cluster.must("checkpoint", "rm", taken.id);
    const listed = await cluster.json<CheckpointRow[]>("checkpoint", "ls", "store");
    expect(listed.map(({ id }) => id)).toEqual([second.id]);
    expect(kept("n2").toSorted()).toEqual([taken.id, second.id].map((id) => `${id}.checkpoint`).toSorted());
    await cluster.must("checkpoint", "restore", second.id, "--node", "n2");
    await until("it to run", async () => (await row("store")).state === "running");
    expect(await row("store")).toMatchObject({ node: "n2", epoch: 2 });
    expect((await redis("mget", "early", "moment")).trim().split(/\s+/)).toEqual(["then", "later"]);
    expect((await redis("eval", WRONG, "0")).trim()).toBe("0");
    expect((await inside("cat /early /moment; ls /gone 2>/dev/null || echo gone")).trim()).toBe(
      "then\nlater\ngone",
    );
    await until(
      "the copy that was stopped to be gone",
      async () => !cluster.isKnownOn("n1", await idOf("store")),
    );
    await cluster.must("rm", "--force", "store");
    await until("nothing to be kept", () => ["n1", "n2", "n3"].every((node) => kept(node).length === 0));
  });

  longTest("shared memory is stored once, and later checkpoints add what has changed in it", async () => {
    await cluster.importImages("python");
    await cluster.must(
      "run",
      "--node",
      "n1",
      "--restart",
      "never",
      "--stop-grace",
      "0s",
      "sharer",
      "python",
      "--",
      "python3",
      "-c",
      SHARER,
    );
    const counted = async (): Promise<number> => Number(await cluster.sh("sharer", "wc -l </numbers"));
    await until("it to count", async () => (await counted()) > 0);
    const first = await cluster.json<CheckpointRow>("checkpoint", "create", "sharer");
    const second = await cluster.json<CheckpointRow>("checkpoint", "create", "sharer");
    expect(second).toMatchObject({ state: "stored", base: first.id });
    expect(second.wholeBytes).toBeGreaterThan(40e6);
    await cluster.must("stop", "sharer");
    await cluster.must("checkpoint", "restore", second.id, "--node", "n3");
    await until("it to run", async () => (await row("sharer")).state === "running");
    const before = await counted();
    await until("it to count on", async () => (await counted()) > before + 3);
    // A program that was started afresh would have begun with 1 again.
    expect((await cluster.sh("sharer", "grep -cx 1 /numbers")).trim()).toBe("1");
    await cluster.must("rm", "--force", "sharer");
  });

  test("a container that is stopped during its restore resumes from the checkpoint at its next start", async () => {
    await cluster.must("run", "--node", "n1", "--memory", "128m", "late", "redis", "--", ...REDIS_COMMAND);
    await until("redis to answer", async () => {
      const { stdout } = await cluster.cli(["exec", "late", "--", "redis-cli", "set", "key", "memory"]);
      return stdout.includes("OK");
    });
    await cluster.sh("late", "echo file >/note");
    const taken = await cluster.json<CheckpointRow>("checkpoint", "create", "late");
    await cluster.must("stop", "late");
    // The agent is paused, so that it cannot finish the restore before the stop.
    const pid = await cluster.dev.node("n2").agentPid();
    signal(pid, "SIGSTOP");
    let stopping: Promise<unknown>;
    try {
      await cluster.must("checkpoint", "restore", taken.id, "--node", "n2");
      stopping = cluster.cli(["stop", "late"]);
      await until("the stop to be in the log", async () => (await row("late")).state !== "pending");
    } finally {
      signal(pid, "SIGCONT");
    }
    await stopping;
    await until("the stop to be confirmed", async () => /stopped before/.test((await row("late")).message));
    await cluster.must("start", "late");
    await until("it to run", async () => (await row("late")).state === "running");
    expect(await cluster.sh("late", "cat /note; redis-cli get key")).toBe("file\nmemory\n");
    await cluster.must("checkpoint", "rm", taken.id);
    await cluster.must("rm", "--force", "late");
  });

  test("a container whose memory cannot be restored restarts with the files of its checkpoint", async () => {
    const program =
      "[ -e /born ] || cat /proc/sys/kernel/random/uuid >/born; exec 5</etc/group; while :; do sleep 0.1; done";
    await cluster.must(
      "run",
      "--node",
      "n1",
      "--stop-signal",
      "KILL",
      "odd",
      "redis",
      "--",
      "sh",
      "-c",
      program,
    );
    const born = async (): Promise<string> => await cluster.must("exec", "odd", "--", "cat", "/born");
    const before = await until("its file", async () => {
      const found = await cluster.cli(["exec", "odd", "--", "cat", "/born"]);
      return found.code === 0 && found.stdout !== "" ? found.stdout : undefined;
    });
    const taken = await cluster.json<CheckpointRow>("checkpoint", "create", "odd");
    expect(taken.keepers).toContain("n2");
    await cluster.must("stop", "odd");
    // Start a container on the node, so that it fetches the image.
    await cluster.must("run", "--node", "n2", "other", "redis", "--", "sleep", "1000");
    await cluster.must("rm", "--force", "other");
    // Change the size of a file that the program has open. CRIU then refuses to restore the program there.
    const opened = filesNamed(join(cluster.dev.node("n2").dataDir, "images"), "group");
    expect(opened).toHaveLength(1);
    appendFileSync(opened[0] ?? "", "more:x:1234:\n");
    await cluster.must("checkpoint", "restore", taken.id, "--node", "n2");
    const said = await until("why its memory is lost", async () => {
      const { message } = await row("odd");
      return /checkpoint/.test(message) ? message : undefined;
    });
    expect(said).toMatch(
      /^restarted with the files of its checkpoint, without its memory: checkpoint \w+ could not be restored: .*size/,
    );
    await until("it to run", async () => (await row("odd")).state === "running");
    expect(await row("odd")).toMatchObject({ node: "n2", epoch: 2, restarts: 1 });
    expect(await born()).toBe(before);
    await cluster.must("rm", "--force", "odd");
  });

  test("a container whose checkpoint cannot be read stays stopped until it is restarted", async () => {
    await cluster.must(..."run --node n1 --stop-grace 0s torn redis -- sleep 9999".split(" "));
    const { id } = await cluster.json<CheckpointRow>("checkpoint", "create", "torn");
    await cluster.must("stop", "torn");
    const file = join(cluster.dev.node("n2").dataDir, "checkpoints", `${id}.checkpoint`);
    writeFileSync(file, readFileSync(file).fill(0, 64, 320));
    await cluster.must("checkpoint", "restore", id, "--node", "n2");
    await until("it to fail", async () => (await row("torn")).state === "failed");
    expect((await row("torn")).message).toMatch(/^left stopped .*could not be restored/);
    await cluster.must("restart", "torn");
    expect(await row("torn")).toMatchObject({ node: "n2", state: "running" });
    await cluster.must("rm", "--force", "torn");
  });

  test("a container's own files in a volume at / move, are committed, and outlive their host", async () => {
    const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
    const RUN = `run --stop-signal KILL --node n2 --volume root:/:size=64m${FS},copies=2 --volume own:/own:size=64m${FS},copies=2`;
    const LOOK = "cat /own/file /etc/issue; ls /etc /media; stat -c %u /nap";
    await godwit(`${RUN} first redis -- sleep 9999`);
    await cluster.sh(
      "first",
      `echo bob:x:1234:1234::/:/bin/sh >>/etc/passwd; echo changed >>/etc/issue; echo own >/own/file; rm /etc/group
      mkdir -p /media; touch /media/new; echo '#!/bin/sh
      exec 3>/tmp/held; rm /tmp/held; while :; do echo $(id -u) >/dev/stdout; sleep 0.2; done' >/nap
      chmod 755 /nap; chown 1234 /nap; mkdir -p /tmp; chmod 1777 /tmp`,
    );
    const files = await cluster.sh("first", LOOK);
    await godwit("rm -f first");

    // The image has neither this user nor this command.
    await godwit(`${RUN} --user bob server redis -- /nap`);
    await godwit("move --verify server");
    await godwit("move server n2");
    const logged = (await godwit("logs server")).length;
    await until("more output", async () => (await godwit("logs server")).length > logged);
    expect(await godwit("logs server")).toMatch(/^(1234\n)+$/);
    expect(await cluster.sh("server", `${LOOK}; cat /etc/hostname`)).toBe(`${files}server\n`);
    await godwit("commit server committed");
    await godwit("run --stop-signal KILL --node n1 plain committed -- /nap");
    expect(await cluster.sh("plain", "test ! -e /etc/group && tail -n 1 /etc/issue")).toBe("changed\n");

    await cluster.sh("server", "echo last >/tmp/last");
    const writtenAtMs = Date.now();
    await until("the replica to catch up", async () => {
      const { replica } = await cluster.json<{ replica?: { copiedAt?: string } }>(
        "volume",
        "inspect",
        "root",
      );
      return Date.parse(replica?.copiedAt ?? "") > writtenAtMs;
    });
    {
      const addresses = cluster.dev.nodes.map(({ underlayAddress }) => underlayAddress);
      await using _ = await cutOff(cluster, "n2", [CONTROL_ADDRESS, ...addresses]);
      await until(
        "it to run elsewhere",
        async () => {
          const { node, state } = await row("server");
          return node !== "n2" && state === "running";
        },
        ELSEWHERE_WITHIN_MS,
      );
      expect(await cluster.sh("server", `${LOOK}; cat /tmp/last`)).toBe(`${files}last\n`);
    }
    await godwit("rm -f server plain");
    await until("n2 to be back", async () => (await cluster.nodes()).every(({ state }) => state === "ready"));
  });

  test(
    "containers of a host that vanishes run elsewhere, with their memory if they have checkpoints",
    mainPathOf("availability"),
    async () => {
      const names = ["one", "two", "cache"];
      await cluster.must(
        ...["run", "--node", "n3", "--memory", "128m", "--checkpoint-every", "5s", "cache", "redis", "--"],
        ...REDIS_COMMAND,
      );
      const cache = (...words: string[]): Promise<string> =>
        cluster.must("exec", "cache", "--", "redis-cli", ...words);
      await cluster.untilRedisAnswers("cache");
      await cache("eval", FILL, "0");
      /** Returns the first wanted checkpoint that was taken after this call. */
      const taken = async (isWanted: (one: CheckpointRow) => boolean): Promise<CheckpointRow> => {
        const askedAtMs = Date.now();
        return await until("a checkpoint with it", async () => {
          const rows = await cluster.json<CheckpointRow[]>("checkpoint", "ls", "cache");
          const fresh = rows.filter(({ at, state }) => state === "stored" && Date.parse(at) > askedAtMs);
          return fresh.find(isWanted);
        });
      };
      await taken(() => true);
      await cache("set", "moment", "then");
      for (const name of ["one", "two"])
        await cluster.must("run", "--node", "n3", "--failover", "auto", name, "redis", "--", ...COUNTER);
      const last = await taken(({ base }) => base !== null);
      expect(last.sizeBytes).toBeLessThan(last.wholeBytes / 3);
      const { netns, cgroupDirs } = cluster.dev.node("n3");
      await run("ip", [
        "-netns",
        `${netns.slice(0, netnsPrefix("").length + 6)}ctl`,
        "link",
        "set",
        "to-n3",
        "down",
      ]);
      const vanishedAt = performance.now();
      signal(cluster.dev.node("n3").shimPid(), "SIGKILL");
      await until("n3 to be dead", () => {
        const pids = pidsBelow(cgroupDirs[0] ?? "");
        for (const pid of pids) signal(pid, "SIGKILL");
        for (const one of cgroupDirs) {
          const freezer = join(one, "godwit/freezer.state");
          if (existsSync(freezer)) writeFileSync(freezer, "THAWED");
        }
        return pids.length === 0;
      });
      await until(
        "all to run elsewhere",
        async () => {
          const rows = await cluster.json<ContainerRow[]>("ps");
          return names.every((name) =>
            rows.some((one) => one.name === name && one.node !== "n3" && one.state === "running"),
          );
        },
        ELSEWHERE_WITHIN_MS,
      );
      expect((await cache("get", "moment")).trim()).toBe("then");
      expect((await cache("eval", WRONG, "0")).trim()).toBe("0");
      process.stderr.write(`everything was back after ${Math.round(performance.now() - vanishedAt)} ms\n`);
      const events = await cluster.json<{ kind: string; subject: string }[]>("events");
      for (const name of names)
        expect(events.some(({ kind, subject }) => kind === "container.failed-over" && subject === name)).toBe(
          true,
        );
      const loss = /failed over from n3 to n\d and lost its connections and all that it did after/;
      for (const verb of [["status"], ["why", "cache"], ["failover", "--ack", "cache"]])
        expect(await cluster.must(...verb)).toMatch(loss);
      expect(await cluster.must("status")).not.toMatch(loss);
      expect(await cluster.must("failover", "--ack")).toMatch(/container one .*its memory and its own files/);
      expect(await cluster.must("status")).not.toContain("failed over");
    },
  );
});

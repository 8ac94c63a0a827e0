/** Runs the rows of sleep-rows.ts. */

import { closeSync, cpSync, openSync, rmSync, statSync, writeSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { until } from "../e2e/cluster.ts";
import { QuietRedis, reboot, runSharer, type Sleeper, sleepFolderOf } from "../e2e/sleepers.ts";
import { criuOf, signal, whole } from "./faults.ts";
import { heldAt, type Outcome } from "./held-at.ts";
import { leftovers, movers, PAGER_PROGRAM } from "./host-view.ts";
import type { Laboratory } from "./laboratory.ts";
import type { SleepFault, SleepRow } from "./sleep-rows.ts";

const NAME = "sleeper";
/** With this much, the pager fills the container's memory. */
const KEYS_MB = 56;
/** A request has reached the host by this time. */
const ARRIVED_MS = 200;

export async function sleepUnder(laboratory: Laboratory, row: SleepRow): Promise<Outcome> {
  const { cluster } = laboratory;
  await whole(laboratory);
  await laboratory.refreshShims();
  // Its client never pauses, and what is left of the sleeper is told by the processes of the host.
  await laboratory.discard();
  const flags = ["--failover", "never", ...(row.unverified === true ? ["--no-verify-moves"] : [])];
  try {
    await using client = await (row.shared === true
      ? runSharer(cluster, NAME, ...flags)
      : QuietRedis.run(cluster, NAME, ...flags));
    if (client instanceof QuietRedis) await client.fill(KEYS_MB);
    const digest = await client.say("debug digest");
    await cluster.sh(NAME, "echo kept >/file");
    const scene = new Scene(laboratory, client);
    const words = await scene.play(row);
    const outcome =
      row.loses === undefined
        ? await scene.expectUnharmed(digest, words)
        : await scene.expectRestart(row.loses);
    if ((await cluster.sh(NAME, "cat /file")) !== "kept\n") throw new Error("its file has changed");
    await until(
      "nothing to be left of the sleep",
      () => {
        const left = leftovers(cluster, "n1", client.container.id, true);
        if (left.length > 0) throw new Error(left.join("; "));
        return true;
      },
      20_000,
    );
    return outcome;
  } finally {
    await cluster.cli(["rm", "-f", NAME]);
  }
}

class Scene {
  readonly #laboratory: Laboratory;
  readonly #client: Sleeper;
  /** The answer to the one request that must wake the container, or keep it awake. */
  #answer: Promise<string> | undefined;

  constructor(laboratory: Laboratory, client: Sleeper) {
    this.#laboratory = laboratory;
    this.#client = client;
  }

  #request(): Promise<string> {
    return (this.#answer ??= this.#client.say("incr requests").catch((error: unknown) => String(error)));
  }

  /** Returns what `godwit sleep` has said if it failed. */
  async play({ at, during, fault }: SleepRow): Promise<string> {
    const laboratory = this.#laboratory;
    const { cluster } = laboratory;
    const sleep = async (): Promise<string> => (await cluster.cli(["sleep", NAME])).stderr.trim();
    if (fault === "disk is full") return await this.#onFullDisk(sleep);
    if (during !== "falling asleep") await this.#sleepAndPrepare();
    if (at === undefined) return await this.#inflict(fault).then(() => "");
    return await heldAt(laboratory, "n1", at.point, at.when, async (held) => {
      const said = during === "waking" ? void this.#request() : sleep();
      const agent = await held();
      await this.#inflict(fault);
      signal(agent, "SIGCONT");
      return (await said) ?? "";
    });
  }

  async #sleepAndPrepare(): Promise<void> {
    await this.#laboratory.cluster.must("sleep", NAME);
    await until("a spare pager", () => this.#pagers().length > 0);
  }

  /** The oldest comes first. The one after it holds its descriptors. */
  #pagers(): number[] {
    return movers(this.#laboratory.cluster, "n1", this.#client.container.id)
      .flatMap(({ command, pid }) => (command.includes(PAGER_PROGRAM) ? pid : []))
      .toSorted((a, b) => a - b);
  }

  async #inflict(fault: SleepFault): Promise<void> {
    const laboratory = this.#laboratory;
    const { cluster } = laboratory;
    const folder = sleepFolderOf(cluster, this.#client.container);
    switch (fault) {
      case "kill agent":
        signal(await cluster.dev.node("n1").agentPid(), "SIGKILL");
        return laboratory.agentDied("n1");
      case "reboot":
        await reboot(cluster, this.#client.container);
        return laboratory.agentDied("n1");
      case "kill criu": {
        const sleeper = { cluster, containerId: this.#client.container.id };
        for (const { pid } of criuOf(sleeper, "n1", await cluster.dev.node("n1").agentPid()))
          signal(pid, "SIGKILL");
        return;
      }
      case "kill pager": {
        const [pid] = this.#pagers();
        if (pid === undefined) throw new Error("there is no pager");
        signal(pid, "SIGKILL");
        await until("the pager to be dead", () => !this.#pagers().includes(pid));
        return;
      }
      case "kill scheduler":
        await cluster.dev.killApi();
        signal(await cluster.dev.node("n1").agentPid(), "SIGCONT");
        // The host wakes the container by itself.
        await this.#request();
        return await cluster.dev.startApi();
      case "a request arrives":
        void this.#request();
        return await delay(ARRIVED_MS);
      case "pages are damaged":
        return damage(`${folder}/pages`);
      case "dump is damaged":
        return damage(`${folder}/stream`);
      case "files are missing":
        return rmSync(folder, { recursive: true });
      case "files of an earlier sleep": {
        const earlier = `${cluster.dev.dataDir}/earlier-sleep`;
        cpSync(folder, earlier, { recursive: true });
        await cluster.must("wake", NAME);
        await this.#sleepAndPrepare();
        return cpSync(earlier, folder, { recursive: true });
      }
      case "disk is full":
        throw new Error("a disk is full for a whole sleep");
    }
  }

  /** The container's mounts do not depend on the folder of its data, so a small disk can cover that. */
  async #onFullDisk(sleep: () => Promise<string>): Promise<string> {
    const { dev } = this.#laboratory.cluster;
    const data = `${dev.node("n1").dataDir}/containers/${this.#client.container.id}`;
    await dev.run("n1", ["mount", "-t", "tmpfs", "-o", "size=8m", "full", data]);
    const words = await sleep().catch(String);
    await dev.run("n1", ["umount", "--lazy", data]);
    if (!words.includes("disk")) throw new Error(`nothing says that the disk is full: ${words}`);
    return words;
  }

  async expectUnharmed(digest: string, words: string): Promise<Outcome> {
    const { cluster } = this.#laboratory;
    const answer = await this.#request();
    if (answer !== "1") throw new Error(`the first request was answered with: ${answer}`);
    // A node whose agent was just killed still counts as ready, and may be lost before the next agent has started.
    await until("the agent to answer", () => cluster.sh(NAME, "true").then(() => true));
    await whole(this.#laboratory);
    // A second run from the same files would count it again.
    if ((await this.#client.say("getdel requests")) !== "1") throw new Error("it has forgotten the request");
    if ((await this.#client.say("debug digest")) !== digest) throw new Error("its keys have changed");
    // A request to sleep that an agent's death has interrupted is carried out by the next one.
    await cluster.must("wake", NAME);
    const { restarts } = await cluster.container(NAME);
    if (restarts !== 0) throw new Error(`it was started again ${restarts} times`);
    return { outcome: "woke", words };
  }

  async expectRestart(why: RegExp): Promise<Outcome> {
    const { cluster } = this.#laboratory;
    void this.#request();
    await until("it to be started from its files", async () => {
      const { restarts, state } = await cluster.container(NAME);
      return state === "running" && restarts === 1;
    });
    const events = (await cluster.must("events")).split("\n");
    const since = events.findLastIndex((line) => line.includes("container.asleep"));
    const [words] = why.exec(events.slice(since).join("\n")) ?? [];
    if (words === undefined) throw new Error("no event says why it was restarted");
    return { outcome: "ended", words: words.replace(/\/\S+\//, "…/") };
  }
}

/** Changes some bytes in the middle of a file. */
function damage(path: string): void {
  const file = openSync(path, "r+");
  writeSync(file, "not what was saved", Math.floor(statSync(path).size / 2));
  closeSync(file);
}

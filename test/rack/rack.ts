/**
 * Boots plain Debian machines with systemd. They share this kernel, which makes them fast, and nothing else: each has
 * its own files, processes, cgroups and network.
 */

import { spawn } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync } from "node:fs";

import { type CommandResult, mustRun, runCommand } from "../../shared/programs/command.ts";
import {
  clusterGroup,
  createGroup,
  isPureV2,
  killGroups,
  readHierarchies,
  removeGroups,
} from "../../services/dev/cgroups.ts";
import { PREFIX, until } from "../e2e/cluster.ts";

const SLOW = { timeoutMs: 900_000 };
const PATH = "PATH=/usr/sbin:/usr/bin:/sbin:/bin";

export class Machine {
  readonly name: string;
  readonly address: string;
  /** Its file system, as this machine sees it. */
  readonly root: string;
  readonly #pid: string;

  constructor(name: string, address: string, root: string, pid: string) {
    [this.name, this.address, this.root, this.#pid] = [name, address, root, pid];
  }

  try(script: string): Promise<CommandResult> {
    return runCommand(
      "nsenter",
      ["--all", "--target", this.#pid, "env", "-i", PATH, "HOME=/root", "bash", "-ec", script],
      SLOW,
    );
  }

  async sh(script: string): Promise<string> {
    const { code, stderr, stdout } = await this.try(script);
    if (code !== 0) throw new Error(`${this.name}: ${script}: exit ${code}: ${stdout}${stderr}`);
    return stdout;
  }
}

export class Rack implements AsyncDisposable {
  readonly #key = `gwr${randomBytes(3).toString("hex")}`;
  readonly #folder = `/var/lib/godwit-rack-${this.#key}`;
  readonly #hierarchies = readHierarchies();
  readonly #namespaces = new Set<string>();
  readonly #running = new Map<number, Machine>();
  /** Resolves when the machine's first process has ended, by its number. */
  readonly #ended = new Map<number, Promise<unknown>>();
  /** The machines that were shut down. Each of their later boots gets an id of its own. */
  readonly #wereShutDown = new Set<number>();
  #switch: Promise<string> | undefined;

  async #namespace(name: string, ...commands: string[]): Promise<string> {
    const namespace = `${this.#key}-${name}`;
    this.#namespaces.add(namespace);
    await mustRun("ip", ["netns", "add", namespace]);
    await mustRun("ip", ["-n", namespace, "-batch", "-"], { input: commands.join("\n") });
    return namespace;
  }

  /**
   * Boots the machine "mNUMBER". Its default route leads nowhere. It has its files if it has run before.
   * @param system one of the root file systems of setup.sh
   */
  async boot(number: number, system: "bookworm" | "firewalld" = "bookworm"): Promise<Machine> {
    const [name, address] = [`m${number}`, `10.0.0.${number}`];
    const between = await (this.#switch ??= this.#namespace("switch", "link add rack up type bridge"));
    const namespace = await this.#namespace(
      name,
      `link add eth0 up type veth peer name ${name} netns ${between}`,
      `addr add ${address}/24 dev eth0`,
      "route add default via 10.0.0.254",
    );
    await mustRun("ip", ["-n", between, "link", "set", name, "master", "rack", "up"]);
    const root = `${this.#folder}/${name}`;
    if (mkdirSync(root, { recursive: true }) !== undefined)
      await mustRun("tar", ["-xf", `${PREFIX}/rack/${system}.tar`, "-C", root], SLOW);
    const groups = this.#hierarchies.map((hierarchy) => {
      const group = `${clusterGroup(hierarchy, this.#key)}/${name}`;
      createGroup(hierarchy, group, isPureV2(this.#hierarchies));
      return group;
    });
    const script = `for group in ${groups.join(" ")}; do echo 0 >$group/cgroup.procs; done
      exec nsenter --net=/run/netns/${namespace} unshare --mount --uts --ipc --cgroup --pid --kill-child "$@"`;
    const bootId = this.#wereShutDown.has(number) ? randomUUID() : "";
    const child = spawn(
      "setpriv",
      ["--pdeathsig", "KILL", "sh", "-ec", script, "-", `${import.meta.dirname}/boot.sh`, root, name, bootId],
      {
        stdio: ["ignore", "ignore", "inherit"],
      },
    );
    const { pid } = child;
    this.#ended.set(number, once(child, "exit"));
    return await until(`${name} to boot`, async () => {
      const first = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim();
      // Until then, its commands would see this machine's files.
      if (readFileSync(`/proc/${first}/comm`, "utf8") !== "systemd\n") return undefined;
      const machine = new Machine(name, address, root, first);
      this.#running.set(number, machine);
      return /running|degraded/.test((await machine.try("systemctl is-system-running")).stdout) && machine;
    });
  }

  /** Has the machine's own systemd shut it down, and resolves when it is off. After a reboot too, `boot` starts it. */
  async shutDown(number: number, verb: "reboot" | "poweroff"): Promise<void> {
    const machine = this.#running.get(number);
    if (machine === undefined) throw new Error(`m${number} is not running`);
    await machine.sh(`systemctl --no-block ${verb}`);
    await this.#ended.get(number);
    this.#wereShutDown.add(number);
    await this.switchOff(number);
  }

  /** Has the switch drop the machine's packets, or pass them again. The machine runs on, and its link stays up. */
  async setSilent({ name }: Machine, isSilent: boolean): Promise<void> {
    const port = isSilent ? ["nomaster"] : ["master", "rack"];
    await mustRun("ip", ["-n", `${this.#key}-switch`, "link", "set", name, ...port]);
  }

  /** Cuts the machine's power: nothing is shut down, and nobody is told. */
  async switchOff(number: number, { losesDisk = false } = {}): Promise<void> {
    const name = `m${number}`;
    await mustRun("ip", ["-n", `${this.#key}-switch`, "link", "del", name]);
    this.#running.delete(number);
    const groups = this.#hierarchies.map((hierarchy) => `${clusterGroup(hierarchy, this.#key)}/${name}`);
    await killGroups(groups);
    await removeGroups(groups);
    await mustRun("ip", ["netns", "del", `${this.#key}-${name}`]);
    if (losesDisk) this.#remove(`${this.#folder}/${name}`);
  }

  /** Returns the last log lines of Godwit's units on each machine that is on. */
  async journals(): Promise<string> {
    // Each unit gets its own lines, or one that repeats itself would crowd out the others.
    const script = `for unit in $(journalctl -F _SYSTEMD_UNIT | grep -E '^(godwit|nats-server)'); do
      journalctl -n 25 -o cat -u "$unit"; done`;
    const said = this.#running
      .values()
      .map(async (one) => `--- ${one.name}\n${(await one.try(script)).stdout}`);
    return (await Promise.all(said)).join("");
  }

  #remove(folder: string): void {
    if (readFileSync("/proc/self/mountinfo", "utf8").includes(folder))
      throw new Error(`something is mounted in ${folder}`);
    rmSync(folder, { recursive: true, force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const groups = this.#hierarchies.map((hierarchy) => clusterGroup(hierarchy, this.#key));
    await killGroups(groups);
    await removeGroups(groups);
    for (const namespace of this.#namespaces) await runCommand("ip", ["netns", "del", namespace]);
    this.#remove(this.#folder);
  }
}

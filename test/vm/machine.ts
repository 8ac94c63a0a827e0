/** Runs a virtual machine. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";

import { freePort } from "../support/free-port.ts";
import { until } from "../e2e/cluster.ts";

export const IMAGES = `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/vm`;
const MEMORY_MEGABYTES = 1536;
/**
 * This is all that QEMU can emulate, less what is slow there: five levels of page tables, and the two flags that make
 * the kernel and libc copy with "rep movsb", which it does byte by byte.
 */
const CPU = "max,la57=off,erms=off,fsrm=off";
/**
 * Without random addresses, QEMU can use the code that it has translated for one process in the next one too, and short
 * programs take a quarter of the time. A test to which addresses matter turns them on again. The other two words spare
 * work that no program can see.
 */
const FASTER = "norandmaps init_on_alloc=0 cryptomgr.notests";
/** This library slows QEMU's own clocks down, from which it makes those of the machine. */
export const SLOW_CLOCK = {
  LD_PRELOAD: "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1",
  FAKETIME: "+0 x0.125",
};
/**
 * An emulated machine boots in about 25 s when it has a core to itself, and in many minutes on a busy host.
 */
const BOOT_TIMEOUT_MS = 1_200_000;
/** One upgrade of three emulated machines takes most of an hour. */
const COMMAND_TIMEOUT_MS = 5_400_000;

export interface MachineOptions {
  readonly name: string;
  readonly suite: "bookworm" | "trixie";
  /** One by default. */
  readonly cpus?: number;
  readonly memoryMegabytes?: number;
  /** Further words for the kernel's command line. */
  readonly bootWords?: string;
  /** Name of QEMU's CPU model. */
  readonly cpu?: string;
  /**
   * With the real time, the timers of a few daemons keep an emulated machine fully occupied, and deadlines pass. With
   * either of these clocks it feels like a slow real machine:
   *
   * - "instructions" counts a nanosecond for each, and real time only while the machine idles. So the load of this host does
   *   not matter and waiting costs little, but all CPUs take turns on one core, and two machines do not agree on the time.
   * - "slow" runs at a fixed fraction of the real time. Each CPU needs a core of this host to itself.
   */
  readonly clock: "instructions" | "slow";
  /** Address on the link between the machines. */
  readonly address: string;
  /** The first machine has a hub with a socket for each other machine, which connects to its own. */
  readonly links: { readonly serves: boolean; readonly paths: readonly string[] };
  /** Folder of the run, which contains app.img and the key. */
  readonly runDir: string;
}

/**
 * An emulated virtual machine with Debian, systemd and its own kernel (no KVM, no privileges, no devices of
 * the host). Changes to its disks are not kept. It is reached over SSH through a port of 127.0.0.1, and
 * cannot reach anything outside.
 */
export class VirtualMachine implements AsyncDisposable {
  readonly name: string;
  readonly address: string;
  readonly #qemu: ChildProcess;
  readonly #ssh: readonly string[];
  readonly #options: MachineOptions;
  #connection: ChildProcess | undefined;

  private constructor(options: MachineOptions, qemu: ChildProcess, port: number) {
    this.name = options.name;
    this.address = options.address;
    this.#qemu = qemu;
    this.#options = options;
    this.#ssh = [
      ...["-p", String(port), "-i", `${options.runDir}/key`, "-F", "none"],
      ...["-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "LogLevel=ERROR"],
      ...[
        "-o",
        "BatchMode=yes",
        "-o",
        "ConnectTimeout=60",
        "-o",
        `ControlPath=${options.runDir}/${this.name}.ssh`,
      ],
    ];
  }

  /** Boots a machine, and resolves when it accepts commands. */
  static async boot(options: MachineOptions): Promise<VirtualMachine> {
    const port = await freePort();
    const system = `${IMAGES}/${options.suite}`;
    const { paths, serves } = options.links;
    const hub = paths.flatMap((path, at) => [
      ...["-netdev", `stream,id=cable${at},addr.type=unix,addr.path=${path},server=${serves ? "on" : "off"}`],
      ...["-netdev", `hubport,id=port${at},hubid=0,netdev=cable${at}`],
    ]);
    const mac = `52:54:00:00:00:${Number(options.address.split(".").at(-1)).toString(16).padStart(2, "0")}`;
    const args = [
      ...[
        "-machine",
        "q35,accel=tcg",
        "-cpu",
        options.cpu ?? CPU,
        "-smp",
        String(options.cpus ?? 1),
        "-m",
        String(options.memoryMegabytes ?? MEMORY_MEGABYTES),
      ],
      ...(options.clock === "instructions" ? ["-icount", "shift=0,sleep=on"] : []),
      ...["-nodefaults", "-no-user-config", "-display", "none", "-no-reboot"],
      ...["-L", `${IMAGES}/qemu/share/qemu`, "-global", "virtio-net-pci.romfile="],
      ...["-kernel", `${system}/vmlinuz`, "-initrd", `${system}/initrd`],
      "-append",
      // On a busy host, emulated clocks fail the kernel's checks. Mitigations for weaknesses of real
      // processors only cost time here. A kernel panic ends the machine. Secure Boot would lock the kernel down like this.
      `root=/dev/vda rw fsck.mode=skip lockdown=integrity console=ttyS0 quiet no_timer_check tsc=reliable mitigations=off panic=-1 net.ifnames=0 systemd.hostname=${options.name} godwit.address=${options.address}/24 ${FASTER} ${options.bootWords ?? ""}`,
      ...["-serial", `file:${consoleOf(options)}`],
      ...["-drive", `file=${system}/root.img,format=raw,if=virtio,snapshot=on`],
      ...["-drive", `file=${options.runDir}/app.img,format=raw,if=virtio,snapshot=on`],
      ...["-netdev", `user,id=command,restrict=on,hostfwd=tcp:127.0.0.1:${port}-:22`],
      ...["-device", "virtio-net-pci,netdev=command"],
      ...hub,
      ...["-netdev", "hubport,id=link,hubid=0", "-device", `virtio-net-pci,netdev=link,mac=${mac}`],
    ];
    // The machine ends with this process, however that ends.
    const log = openSync(logOf(options), "w");
    const qemu = spawn("setpriv", ["--pdeathsig", "KILL", `${IMAGES}/qemu/bin/qemu-system-x86_64`, ...args], {
      stdio: ["ignore", log, log],
      env: { ...process.env, ...(options.clock === "slow" && SLOW_CLOCK), TMPDIR: options.runDir },
    });
    closeSync(log);
    const machine = new VirtualMachine(options, qemu, port);
    try {
      await machine.#awaitBoot();
    } catch (error) {
      await machine[Symbol.asyncDispose]();
      throw error;
    }
    return machine;
  }

  async #awaitBoot(): Promise<void> {
    await until(
      `${this.name} to boot`,
      async () => {
        if (this.#hasEnded) throw new Error(this.lastWords());
        if (this.#connection === undefined || this.#connection.exitCode !== null) this.#connect();
        const { code } = await run("ssh", [...this.#ssh, "-O", "check", DESTINATION], 30_000);
        return code === 0;
      },
      BOOT_TIMEOUT_MS,
    );
  }

  /**
   * Opens one connection that is kept, so that each command is a channel in it without a handshake of its
   * own.
   */
  #connect(): void {
    this.#connection = spawn(
      "setpriv",
      ["--pdeathsig", "KILL", "ssh", ...this.#ssh, "-o", "ControlMaster=yes", "-N", DESTINATION],
      { stdio: "ignore" },
    );
    this.#connection.on("error", () => undefined); // if it never connects, a deadline reports it
  }

  /** Returns what the kernel and systemd have written to the serial console. */
  console(): string {
    return readFileSync(consoleOf(this.#options), "utf8");
  }

  async answers(): Promise<boolean> {
    return (await run("ssh", [...this.#ssh, DESTINATION, "true"], 120_000)).code === 0;
  }

  get #hasEnded(): boolean {
    return this.#qemu.exitCode !== null || this.#qemu.signalCode !== null;
  }

  /** Says what QEMU and the kernel have last written, for a machine that does not answer. */
  lastWords(): string {
    const state = this.#hasEnded ? `has ended with ${this.#qemu.signalCode ?? this.#qemu.exitCode}` : "runs";
    const said = this.console();
    const crashAt = said.search(/.*(?:Oops|BUG|int3:|Kernel panic)/);
    const log = readFileSync(logOf(this.#options), "utf8");
    return `QEMU ${state}. ${log}\n${said.slice(crashAt < 0 ? -2000 : crashAt)}`;
  }

  /** Returns program and arguments that run a shell script in the machine. */
  argv(script: string): string[] {
    return ["ssh", ...this.#ssh, DESTINATION, script];
  }

  /**
   * Runs a shell script in the machine, and returns its output.
   * @throws When the script fails.
   */
  async sh(script: string, input?: string): Promise<string> {
    const [program = "", ...args] = this.argv(script);
    const { code, stdout, stderr } = await run(program, args, COMMAND_TIMEOUT_MS, input);
    if (code !== 0)
      throw new Error(`${this.name}: exit ${code} of '${script}': ${stderr.trim() || stdout.trim()}`);
    return stdout;
  }

  async writeFile(path: string, text: string, mode = "600"): Promise<void> {
    await this.sh(
      `umask 077 && mkdir -p "$(dirname '${path}')" && cat >'${path}' && chmod ${mode} '${path}'`,
      text,
    );
  }

  /** Makes a unix socket on this host that leads to one in the machine. */
  async forward(localPath: string, remotePath: string): Promise<void> {
    const { code, stderr } = await run(
      "ssh",
      [...this.#ssh, "-O", "forward", "-L", `${localPath}:${remotePath}`, DESTINATION],
      30_000,
    );
    if (code !== 0) throw new Error(`no way to ${remotePath} in ${this.name}: ${stderr.trim()}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // No clean shutdown is needed, because changes to the disks are not kept.
    for (const child of [this.#connection, this.#qemu]) {
      if (child === undefined || child.exitCode !== null || child.signalCode !== null) continue;
      const gone = new Promise((resolve) => child.once("exit", resolve));
      child.kill("SIGKILL");
      await gone;
    }
  }
}

const DESTINATION = "root@127.0.0.1";
const logOf = (options: MachineOptions): string => `${options.runDir}/${options.name}.qemu.log`;
const consoleOf = (options: MachineOptions): string => `${options.runDir}/${options.name}.console.log`;

interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program and waits until it ends. A program that takes longer is killed, with the exit code 128. */
async function run(
  program: string,
  args: readonly string[],
  timeoutMs: number,
  input?: string,
): Promise<Outcome> {
  const child = spawn(program, args, {
    stdio: [input === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    timeout: timeoutMs,
    killSignal: "SIGKILL",
  });
  let stdout = "";
  let stderr = "";
  child.stdout?.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  if (input !== undefined) child.stdin?.end(input);
  const code = await new Promise<number>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (exit) => resolve(exit ?? 128));
  });
  return { code, stdout, stderr };
}

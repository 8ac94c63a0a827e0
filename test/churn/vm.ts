/**
 * npm run test:churn:vm [-- --kernel 6.1|6.12 FLAGS…]
 *
 * Runs main.ts in one emulated machine for each of Debian's kernels, side by side, with huge pages always on, cgroup v2
 * and swap. Other flags are passed on to main.ts.
 */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { createInterface } from "node:readline";

import { AGENT_FLAGS } from "../../agent/shim/agent-flags.ts";
import { CODE_CACHE } from "../../services/dev/mod.ts";
import { bootMachines } from "../vm/cluster.ts";
import type { VirtualMachine } from "../vm/machine.ts";
import { churnImage } from "./image.ts";

const KERNELS = [
  { version: "6.1", suite: "bookworm", tracking: "soft-dirty" },
  { version: "6.12", suite: "trixie", tracking: "write-protect,soft-dirty" },
] as const;
/** QEMU emulates "rep movsb" byte by byte. Without these two flags, the kernel and libc copy whole words. */
const CPU = "max,la57=off,erms=off,fsrm=off";
/** Without random addresses, QEMU can use the code that it has translated for one process in the next one too. */
const BOOT_WORDS = "transparent_hugepage=always norandmaps init_on_alloc=0 audit=0";
const DEFAULT_FLAGS = ["--moves", "50", "--at-once", "1", "--slowness", "2", "--swap"];
const RUN_TIMEOUT_MS = 4 * 3_600_000;

const repo = join(import.meta.dirname, "../..");
const NODE = `${repo}/node_modules/.bin/node`;
const CACHE = "/opt/godwit/cache/node";
const say = (text: string): void => void process.stdout.write(`${text}\n`);
const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** Completes this machine's compile cache, which the virtual ones get. It has a part for each set of Node's flags. */
function compileSources(): void {
  const options = { env: { ...process.env, ...CODE_CACHE }, timeout: 900_000 };
  for (const flags of [[], AGENT_FLAGS])
    execFileSync(process.execPath, [...flags, `${import.meta.dirname}/compile.ts`], options);
}

/** Runs a shell script on this machine, in which "$@" runs the script `inside` in the virtual one. */
async function pipe(script: string, machine: VirtualMachine, inside: string): Promise<void> {
  const child = spawn("bash", ["-o", "pipefail", "-c", script, "bash", ...machine.argv(inside)], {
    stdio: ["ignore", "inherit", "inherit"],
    timeout: 900_000,
  });
  const [code] = (await once(child, "close")) as [number | null];
  if (code !== 0) throw new Error(`${machine.name}: exit ${code} of '${script}' with '${inside}'`);
}

async function prepare(machine: VirtualMachine, image: string): Promise<void> {
  // The cache knows a source by its path, so the checkout gets the path that it has on this machine.
  await machine.sh(`set -e
    grep -qF '[always]' /sys/kernel/mm/transparent_hugepage/enabled
    test -e /sys/fs/cgroup/cgroup.controllers
    # The driver polls, and would otherwise take half of the processor from the cluster.
    echo +cpu >/sys/fs/cgroup/cgroup.subtree_control
    echo 10 >/sys/fs/cgroup/system.slice/cpu.weight
    mkdir -p ${quoted(repo)} && mount --bind /opt/godwit/app ${quoted(repo)}
    mount -t tmpfs images /opt/godwit/images
    mkdir /var/cache/upper /var/cache/work
    mount -t overlay -o lowerdir=/opt/godwit/cache,upperdir=/var/cache/upper,workdir=/var/cache/work cache /opt/godwit/cache`);
  await pipe(`"$@" <${quoted(image)}`, machine, `cat >/opt/godwit/images/${basename(image)}`);
}

async function runOn(
  kernel: (typeof KERNELS)[number],
  flags: readonly string[],
  image: string,
): Promise<boolean> {
  const beganMs = performance.now();
  const tell = (text: string): void =>
    say(
      `${kernel.version.padEnd(4)} ${`${Math.round((performance.now() - beganMs) / 1000)}`.padStart(4)} s  ${text}`,
    );
  const wanted = {
    name: "churn",
    kernel: kernel.suite,
    cpu: CPU,
    bootWords: BOOT_WORDS,
    countsInstructions: true,
  };
  await using stack = new AsyncDisposableStack();
  const [machine] = (await bootMachines([wanted], stack)).machines;
  if (machine === undefined) throw new Error("no machine was booted");
  stop.signal.throwIfAborted();
  tell("booted");
  await prepare(machine, image);
  const words = [
    NODE,
    `${repo}/test/churn/main.ts`,
    ...DEFAULT_FLAGS,
    "--tracking",
    kernel.tracking,
    ...flags,
  ];
  const [ssh = "", ...args] = machine.argv(`NODE_COMPILE_CACHE=${CACHE} ${words.map(quoted).join(" ")} 2>&1`);
  const driver = spawn(ssh, args, { stdio: ["ignore", "pipe", "inherit"], timeout: RUN_TIMEOUT_MS });
  const closed = once(driver, "close");
  stop.signal.addEventListener("abort", () => driver.kill());
  for await (const line of createInterface(driver.stdout))
    tell(line.replace("npm run test:churn --", `npm run test:churn:vm -- --kernel ${kernel.version}`));
  const [code] = (await closed) as [number | null];
  if (code === 0 || stop.signal.aborted) return code === 0;
  const logs = `${tmpdir()}/godwit-churn-vm-${kernel.version}-${process.pid}`;
  mkdirSync(logs);
  await pipe(
    `"$@" | tar -C ${quoted(logs)} -xf -`,
    machine,
    "mkdir -p /tmp/kept && cd /tmp && dmesg >kept/dmesg && tar -cf - kept $(ls -d godwit-churn-* 2>/dev/null)",
  );
  tell(`the machine's logs are in ${logs}`);
  return false;
}

const flags = process.argv.slice(2);
const at = flags.indexOf("--kernel");
const version = at < 0 ? undefined : (flags.splice(at, 2)[1] ?? "");
const kernels = KERNELS.filter((kernel) => kernel.version === (version ?? kernel.version));
if (kernels.length === 0)
  throw new Error(`--kernel must be ${KERNELS.map((one) => one.version).join(" or ")}`);
const stop = new AbortController();
for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => stop.abort());
const image = churnImage();
compileSources();
for (const ended of await Promise.allSettled(kernels.map((kernel) => runOn(kernel, flags, image)))) {
  if (ended.status === "rejected") say(String(ended.reason));
  if (ended.status === "rejected" || !ended.value) process.exitCode = 1;
}

/**
 * npm run test:long -- churn-vm [--state --kernel 6.1|6.12 FLAGS…]
 *
 * Runs main.ts, or state/main.ts, in one emulated machine for each of Debian's kernels, side by side, with huge pages always on, cgroup v2
 * and swap. Other flags are passed on to main.ts.
 */

import { tmpdir } from "node:os";

import { bootWithCheckout, fetchLogs, interruption, runNode } from "../vm/checkout.ts";
import { compileSources } from "../vm/compiled-code.ts";
import { churnImage, holderImage } from "./image.ts";

const KERNELS = [
  { version: "6.1", suite: "bookworm", tracking: "soft-dirty" },
  { version: "6.12", suite: "trixie", tracking: "write-protect,soft-dirty" },
] as const;
const DEFAULT_FLAGS = ["--moves", "50", "--at-once", "1", "--slowness", "2", "--swap"];
const RUN_TIMEOUT_MS = 4 * 3_600_000;

const say = (text: string): void => void process.stdout.write(`${text}\n`);

async function runOn(kernel: (typeof KERNELS)[number], flags: readonly string[]): Promise<boolean> {
  const beganMs = performance.now();
  const tell = (text: string): void =>
    say(
      `${kernel.version.padEnd(4)} ${`${Math.round((performance.now() - beganMs) / 1000)}`.padStart(4)} s  ${text}`,
    );
  await using stack = new AsyncDisposableStack();
  const machine = await bootWithCheckout({ suite: kernel.suite, clock: "instructions" }, stack);
  tell("booted");
  // The driver polls, and would otherwise take half of the processor from the cluster.
  await machine.sh("systemctl set-property --runtime system.slice CPUWeight=10");
  const words =
    flags[0] === "--state"
      ? ["test/churn/state/main.ts", "--freezes", "30", "--slowness", "2", ...flags.slice(1)]
      : ["test/churn/main.ts", ...DEFAULT_FLAGS, "--tracking", kernel.tracking, ...flags];
  const onLine = (line: string): void =>
    tell(
      line.replace(
        "npm run test:long -- churn --",
        `npm run test:long -- churn-vm --kernel ${kernel.version}`,
      ),
    );
  if (await runNode(machine, words, onLine, stop)) return true;
  const logs = `${tmpdir()}/godwit-churn-vm-${kernel.version}-${process.pid}`;
  fetchLogs(machine, logs);
  tell(`the machine's logs are in ${logs}`);
  return false;
}

const flags = process.argv.slice(2);
const at = flags.indexOf("--kernel");
const version = at < 0 ? undefined : (flags.splice(at, 2)[1] ?? "");
const kernels = KERNELS.filter((kernel) => kernel.version === (version ?? kernel.version));
if (kernels.length === 0)
  throw new Error(`--kernel must be ${KERNELS.map((one) => one.version).join(" or ")}`);
const stop = AbortSignal.any([interruption(), AbortSignal.timeout(RUN_TIMEOUT_MS)]);
churnImage();
holderImage();
compileSources();
for (const ended of await Promise.allSettled(kernels.map((kernel) => runOn(kernel, flags)))) {
  if (ended.status === "rejected") say(String(ended.reason));
  if (ended.status === "rejected" || !ended.value) process.exitCode = 1;
}

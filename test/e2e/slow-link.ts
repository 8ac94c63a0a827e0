/** Slows down the network to a host. Unlike `--bandwidth`, this also holds in a blackout. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { netnsPrefix } from "../../services/dev/plan.ts";
import type { TestCluster } from "./cluster.ts";

/** @param rate as tc takes it, such as "100mbit" */
export async function slowLinkTo(cluster: TestCluster, node: string, rate: string): Promise<AsyncDisposable> {
  const control = `${cluster.dev.node(node).netns.slice(0, netnsPrefix("").length + 6)}ctl`;
  const tc = async (verb: string, ...rest: string[]): Promise<void> => {
    const argv = ["netns", "exec", control, "tc", "qdisc", verb, "dev", `to-${node}`, "root", ...rest];
    await promisify(execFile)("ip", argv, { timeout: 10_000 });
  };
  await tc("add", "tbf", "rate", rate, "burst", "1mb", "latency", "200ms");
  return { [Symbol.asyncDispose]: () => tc("del") };
}

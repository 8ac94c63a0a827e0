/** Runs the command line against the demo's cluster, as a user would. */

import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

export const repo = fileURLToPath(new URL("../..", import.meta.url));
const cli = `${repo}services/cli/main.ts`;
export const image = `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/images/redis.tar`;
export const data = process.env["GODWIT_DEMO_DATA"] ?? "/var/lib/godwit-demo";
export const api = `unix:${data}/run/api.sock`;

/** Returns the command's standard output. */
export async function godwit(...args: string[]): Promise<string> {
  const child = spawn(process.execPath, [cli, ...args], {
    stdio: ["ignore", "pipe", "inherit"],
    env: { ...process.env, GODWIT_API: api },
  });
  let output = "";
  child.stdout.setEncoding("utf8");
  child.stdout.on("data", (text: string) => (output += text));
  const code = await new Promise((resolve) => child.once("close", resolve));
  if (code !== 0) throw new Error(`godwit ${args.join(" ")}: exit ${String(code)}`);
  return output;
}

export async function json<T>(...args: string[]): Promise<T> {
  return JSON.parse(await godwit(...args, "-o", "json")) as T;
}

/** Returns the words before a command that is to run inside a host. */
export const hostArgv = (node: string): string[] => [
  process.execPath,
  cli,
  "dev",
  "exec",
  "--data",
  data,
  node,
  "--",
];

export const say = (text: string): void => void process.stdout.write(`${text}\n`);

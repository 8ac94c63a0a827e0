/** Runs scripts on a Docker of its own. It needs `docker` and `docker-compose` on the PATH. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { globSync, rmdirSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";

import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { until } from "../e2e/cluster.ts";
import type { Engine } from "./script.ts";

const DAEMON = fileURLToPath(new URL("dockerd.sh", import.meta.url));
const PATIENT = { timeoutMs: 300_000 };

export async function startDocker(
  folder: string,
  images: Readonly<Record<string, string>>,
  stack: AsyncDisposableStack,
): Promise<Engine & { readonly version: string }> {
  const namespaces = ["--mount", "--net", "--pid", "--fork", "--kill-child"];
  const daemon = spawn("setpriv", ["--pdeathsig", "KILL", "unshare", ...namespaces, "bash", DAEMON, folder]);
  let log = "";
  daemon.stderr.on("data", (data: Buffer) => (log = (log + data.toString()).slice(-2_000)));
  const closed = once(daemon, "close");
  stack.defer(async () => {
    daemon.kill("SIGKILL");
    await closed;
    for (const group of globSync(`/sys/fs/cgroup/{,*/}${basename(folder)}{,/*/}`)
      .sort()
      .reverse())
      rmdirSync(group);
  });
  const host = `DOCKER_HOST=unix://${folder}/docker.sock`;
  const run = async (...words: string[]): Promise<string> =>
    (await mustRun("env", [host, ...words], PATIENT)).stdout;
  const compose = (path: string, ...words: string[]) =>
    runCommand("env", [host, "docker-compose", "-f", `${path}/compose.yaml`, ...words], PATIENT);
  const server = await until("Docker to answer", () =>
    daemon.exitCode === null ? run("docker", "version", "-f", "{{.Server.Version}}") : "none",
  );
  if (daemon.exitCode !== null) throw new Error(`Docker has ended: ${log}`);
  for (const path of Object.values(images)) await run("docker", "load", "-i", path);
  const label = (name: string): string => `{{.Label "com.docker.compose.${name}"}}`;
  return {
    version: `Docker ${server.trim()}, Compose ${(await run("docker-compose", "version", "--short")).trim()}`,
    up: async (_, path, prune) =>
      (await compose(path, "up", "-d", "--pull=never", `--remove-orphans=${prune}`)).code === 0,
    down: (_, path, volumes) => compose(path, "down", "--remove-orphans", `--volumes=${volumes}`),
    async running(application) {
      const filters = ["-f", `label=com.docker.compose.project=${application}`, "-f", "status=running"];
      const list = await run(
        "docker",
        "ps",
        ...filters,
        "--format",
        `${label("service")}-${label("container-number")} {{.ID}}`,
      );
      return new Map(Array.from(list.matchAll(/(.+) (.+)/g), ([, name = "", id = ""]) => [name, id]));
    },
    act: (action, container) => run("docker", action, container),
    sh: (container, script) => run("docker", "exec", container, "sh", "-c", script),
    onHost: (command) => run("nsenter", `--net=/proc/${daemon.pid}/ns/net`, ...command),
  };
}

/** Completes command lines in real shells, with the names of a real API. */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { promisify } from "node:util";

import { afterAll, beforeAll, expect, test } from "vitest";

import { NatsServer } from "../support/nats-server.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../../services/api/image/testing/archives.ts";
import { ApiCluster } from "../../services/api/testing/api-cluster.ts";
import { CLI } from "../e2e/cluster-user.ts";

let cluster: ApiCluster;

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  for (const name of ["base", "redis:seven"])
    await cluster.importTar(name, await tarOf([{ name: "app", content: name }]));
  await cluster.run("webshop");
  // Instead of running a completed line, this prints it.
  const script = `#!/bin/sh\ncase $1 in complet*) exec ${process.execPath} ${CLI} "$@";; esac\necho "ran: $*."\n`;
  writeFileSync(`${cluster.folder}/godwit`, script, { mode: 0o755 });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const SHELLS = {
  "bash --norc": "source <(godwit completion bash)",
  "zsh -f": "autoload -U compinit; compinit -D -u; source <(godwit completion zsh)",
  "fish --no-config": "godwit completion fish | source",
};
const LINES = {
  "mov\tweb\tn2": "move webshop n2",
  "node dra\tn1 --dry\t": "node drain n1 --dry-run",
  "run new redis:s\t": "run new redis:seven",
};

test.each(Object.entries(SHELLS))("%s completes verbs, flags and names", async (shell, setUp) => {
  const env = {
    PATH: `${cluster.folder}:${process.env["PATH"]}`,
    GODWIT_API: cluster.unixAddress,
    HOME: cluster.folder,
    TERM: "xterm",
  };
  const running = promisify(execFile)("script", ["-qc", shell, "/dev/null"], { env, timeout: 120_000 });
  let seen = "";
  running.child.stdout?.on("data", (text: string) => (seen += text));
  const type = async (line: string, answer: string): Promise<void> => {
    running.child.stdin?.write(`${line}\r`);
    await expect.poll(() => seen).toContain(`ran: ${answer}.`);
  };
  await type(`${setUp}; godwit ready`, "ready");
  for (const [typed, completed] of Object.entries(LINES)) await type(`godwit ${typed}`, completed);
  running.child.stdin?.write("exit\r");
  await running;
});

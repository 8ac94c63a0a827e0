/**
 * Types the commands of docs/tutorial.md into a shell, and compares their output with the page's.
 * With GODWIT_RENEW=1, it writes their output into the page instead.
 */

import { execFile } from "node:child_process";
import { mkdtempDisposable, readFile, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

import { expect, test } from "vitest";

import { listeners } from "../../agent/runtime/network/host-ports.ts";
import { devDown } from "../../services/dev/mod.ts";
import { DEFAULT_DATA_DIR, ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { newDataDir } from "./leftovers.ts";

const repo = join(import.meta.dirname, "../..");
const TUTORIAL = join(repo, "docs/tutorial.md");
const DATA = newDataDir();
const COMMAND_TIMEOUT_MS = 300_000;

/** A command with its continuation lines, and its output up to the next command or the end of the block. */
const STEP = /^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ |```).*\n)*)/gm;

/** Hides what differs between runs. A bare 0 stays, because it counts failed transactions and restarts. */
const masked = (output: string): string =>
  output
    .replace(/(?<=godwit-ingress moved) from n\d to n\d/, "")
    .replace(/\(Debian [^)]*\)/g, "(Debian)")
    .replace(/\b[0-9a-f]{12,}\b/g, "ID")
    .replace(/\b[\d.]+ (?:m?s|B|[KMG]iB)\b|\b(?:\d+[hms])+\b/g, "QUANTITY")
    .replace(/\b(?!0\b(?!\.))\d+(?:\.\d+)*\b/g, "N")
    .replace(/ +/g, " ");

/** Returns the output as a reader sees it, whose cluster is in the default folder and whose machine is not busy. */
const asForReader = (output: string): string =>
  output
    .replace(/^waiting: .*\n/gm, "")
    // The page leaves out the details and the progress of an apply, which depend on the builder.
    .replace(/(?<=: new\n).*?(?=^\S+ is steady)/ms, "…\n")
    .replaceAll(` --data ${DATA}`, "")
    .replaceAll(DATA, DEFAULT_DATA_DIR)
    .replace(/#token=\S+/, "#token=…");

test("the tutorial's commands print what it shows", mainPathOf("tutorial", "volumes"), async () => {
  await using bin = await mkdtempDisposable(join(tmpdir(), "godwit-tutorial-"));
  const main = `'${process.execPath}' --disable-warning=ExperimentalWarning '${repo}/services/cli/main.ts'`;
  await writeFile(join(bin.path, "godwit"), `#!/bin/sh\nexec ${main} "$@"\n`, { mode: 0o755 });
  await symlink(join(repo, "docs"), join(bin.path, "docs"));
  const env = {
    ...process.env,
    PATH: `${bin.path}:${process.env["PATH"]}`,
    GODWIT_API: "",
    no_proxy: "*",
    GODWIT_DEV_DATA: DATA,
  };
  // Another program of this machine may have port 443. Then curl asks from one of the cluster's hosts.
  const curl = (await listeners()).some(({ port }) => port === 443)
    ? `godwit dev exec n1 -- env -C ${bin.path} curl --connect-to ::${ENTRY_ADDRESS}:`
    : "curl";
  const type = async (command: string): Promise<string> => {
    // The test's cluster must not become this machine's default one.
    const line =
      command === "godwit dev up" ? `${command} --no-announce --uplink` : command.replace(/^curl/, curl);
    const running = promisify(execFile)("sh", ["-c", `exec ${line} 2>&1 </dev/null`], {
      env,
      cwd: bin.path,
      timeout: COMMAND_TIMEOUT_MS,
    });
    const { stdout } = await running.catch((cause: { stdout: string }) => {
      throw new Error(`${command} failed:\n${asForReader(cause.stdout)}`, { cause });
    });
    return asForReader(stdout);
  };
  await using _cluster = { [Symbol.asyncDispose]: async () => void (await devDown(DATA)) };

  const shown = await readFile(TUTORIAL, "utf8");
  const outputs: string[] = [];
  for (const [, command = ""] of shown.matchAll(STEP)) outputs.push(await type(command));
  const seen = shown.replace(STEP, (_, command: string) => `$ ${command}\n${outputs.shift()}`);

  expect(seen).toContain("number of failed transactions: 0 ");
  const [, processed] = /transactions actually processed: ([1-9]\d*)/.exec(seen) ?? [];
  expect(seen).toContain(`from pgbench_history'\n${processed}\n`);
  expect(seen).toContain("$ cat answer.txt\nHello from /wait\n");
  if (process.env["GODWIT_RENEW"] === "1") await writeFile(TUTORIAL, seen);
  else expect(masked(seen)).toBe(masked(shown));
});

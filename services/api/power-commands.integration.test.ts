import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";

import { until } from "../../test/support/until.ts";
import { parsePower } from "./config-outside.ts";
import { PowerCommands } from "./power-commands.ts";

const folder = mkdtempSync(join(tmpdir(), "godwit-power-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The script gets a file of the node's name as $0. */
function run(script: string, node: string, leftMs = 60_000): Promise<void> {
  const words = ["/bin/sh", "-c", script, join(folder, "{node}")];
  return new PowerCommands(parsePower({ off: words, on: ["/nowhere"] })).run("off", node, () => leftMs);
}
const written = (node: string): string => readFileSync(join(folder, node), "utf8").trim();
const hasEnded = (pid: string): boolean => {
  try {
    return /\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return true; // there is no such process
  }
};

test("a command gets the node's name, and nothing of the API's environment", async () => {
  await run('echo "$GODWIT_NODE ${GODWIT_PULL:-none}" >"$0"', "n1");
  expect(written("n1")).toBe("n1 none");
});

test("a failure is reported with its last line", async () => {
  await expect(run("printf 'one\\nno \\033[1mroute\\n' >&2; exit 3", "n2")).rejects.toThrow(
    'the command "off" ended with exit code 3 (no  [1mroute)',
  );
  const missing = new PowerCommands(parsePower({ off: ["/nowhere"], on: ["/nowhere"] }));
  await expect(missing.run("on", "n2", () => 60_000)).rejects.toThrow("exit code 127");
});

test("a command that hangs is killed", async () => {
  await expect(run("sleep 600", "n3", 50)).rejects.toThrow("did not end within");
});

test("nothing of a command stays in the background", async () => {
  await run('sleep 600 & echo $! >"$0"', "n4");
  await until("the process to end", () => hasEnded(written("n4")));
});

test("a command whose time is up is not started", async () => {
  await expect(run('touch "$0"', "n5", 0)).rejects.toThrow("its time was up");
  expect(existsSync(join(folder, "n5"))).toBe(false);
});

test.each([
  [{ on: ["/x"] }, "power.off is missing"],
  [{ off: ["ipmitool"], on: ["/x"] }, "power.off must be an absolute path"],
  [{ off: ["/usr/bin/{node}"], on: ["/x"] }, "only in the program's arguments"],
  [{ off: "/x off", on: ["/x"] }, "power.off must be a list of strings"],
  [{ off: ["/x"], on: ["/x"], offSeconds: 0 }, "power.offSeconds must be a whole number from 1"],
])("the configuration %j is refused", (given, message) => {
  expect(() => parsePower(given)).toThrow(message);
});

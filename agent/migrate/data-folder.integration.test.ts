import { execFileSync, spawn } from "node:child_process";
import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, onTestFinished, test, vi } from "vitest";

import { fieldsOfStat, readLink } from "../../shared/linux/proc.ts";
import type { AgentConfig } from "../config.ts";
import type { LearnedCost } from "../model/learned-cost.ts";
import { arrivalMs, decodeCosts, encodeCosts, startingCosts } from "../model/move-costs.ts";
import type { InitProcess } from "../model/record.ts";
import { openPipe } from "../native/sockets.ts";
import { readOutputNames } from "../runtime/container/output-names.ts";
import { containerPaths } from "../runtime/container/paths.ts";
import { migrateDataFolder } from "./data-folder.ts";

const [ID, OTHER_ID] = ["00000000000000aa", "00000000000000bb"];

/** Makes a host's folder on a small disk of its own. */
function newHost() {
  const folder = mkdtempSync(join(tmpdir(), "godwit-migrate-"));
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=256k", "tmpfs", folder]);
  onTestFinished(() => {
    execFileSync("umount", ["--lazy", folder]);
    rmdirSync(folder);
  });
  const config = { stateDir: folder, dataDir: folder } as AgentConfig;
  const logger = { error: vi.fn<() => void>(), warn: vi.fn<() => void>() };
  return {
    logger,
    path: (name: string) => join(folder, name),
    text: (name: string) => readFileSync(join(folder, name), "utf8"),
    migrate: () => migrateDataFolder(config, logger, new AbortController().signal),
    namesOf: (id: string) => readOutputNames(containerPaths(config, id).outputNames),
    fill: () => expect(() => writeFileSync(join(folder, "filler"), Buffer.alloc(2 ** 20))).toThrow("ENOSPC"),
    addContainer(id: string, init: InitProcess) {
      const { dir, record } = containerPaths(config, id);
      const text = JSON.stringify({ spec: {}, image: {}, status: { kind: "running", init } });
      mkdirSync(dir, { recursive: true });
      for (const path of [record, `${record}.synced`]) writeFileSync(path, text);
    },
  };
}

/** Starts a process whose standard output is a pipe, and whose standard error is none. */
function startInit(): InitProcess & { readonly stdout: string } {
  const ends = openPipe();
  const child = spawn("sleep", ["600"], { stdio: ["ignore", ends[1], "ignore"] });
  onTestFinished(() => {
    child.kill();
    for (const end of ends) closeSync(end);
  });
  const pid = child.pid ?? 0;
  const startTicks = Number(fieldsOfStat(readFileSync(`/proc/${pid}/stat`, "latin1"))[19]);
  return { pid, startTicks, stdout: readLink(`/proc/self/fd/${ends[1]}`) };
}

test("a new folder gets the present version, and is not migrated again", async () => {
  const host = newHost();
  await host.migrate();
  expect(host.text("version")).toBe("2\n");
  host.addContainer(ID, startInit());
  await host.migrate();
  expect(() => host.namesOf(ID)).toThrow("ENOENT");
});

test.for([
  ["99\n", /has version 99, .* install the later release/],
  ["", /does not contain a number/],
] as const)("a folder of the version %j is refused and left as it is", async ([version, message]) => {
  const host = newHost();
  writeFileSync(host.path("version"), version);
  await expect(host.migrate()).rejects.toThrow(message);
  expect(readdirSync(host.path(""))).toEqual(["version"]);
  expect(host.text("version")).toBe(version);
});

test("output pipes get their names once, and not from another process with the same pid", async () => {
  const [host, init] = [newHost(), startInit()];
  host.addContainer(ID, init);
  host.addContainer(OTHER_ID, { ...init, startTicks: 1 });
  await host.migrate();
  expect(host.namesOf(ID)).toEqual({ stdout: init.stdout, stderr: "" });
  expect(host.namesOf(OTHER_ID)).toEqual({ stdout: "", stderr: "" });

  // The agent dies while it saves the version.
  rmSync(host.path("version"));
  writeFileSync(host.path("version.new"), "");
  host.addContainer(ID, startInit());
  await host.migrate();
  expect(host.namesOf(ID).stdout).toBe(init.stdout);
  expect(host.text("version")).toBe("2\n");
});

test("a full disk does not hold up a host that has nothing to migrate", async () => {
  const host = newHost();
  writeFileSync(host.path("move-costs.json"), encodeCosts(startingCosts()));
  host.fill();
  await host.migrate();
  expect(readdirSync(host.path("")).toSorted()).toEqual(["filler", "move-costs.json"]);
  expect(host.logger.error).not.toHaveBeenCalled();
});

test("a migration that needs room waits for it", async () => {
  const [host, init] = [newHost(), startInit()];
  host.addContainer(ID, init);
  host.fill();
  const migrated = host.migrate();
  expect(host.logger.error).toHaveBeenCalledOnce();
  rmSync(host.path("filler"));
  await migrated;
  expect(host.namesOf(ID).stdout).toBe(init.stdout);
  expect(host.text("version")).toBe("2\n");
});

test.for([4, 7, 8])("costs that were learned with %i measures are still used", async (count) => {
  const [host, costs] = [newHost(), startingCosts()];
  const earlier = ({ weights, covariance }: LearnedCost) => ({
    weights: [777, ...weights.slice(1, count)],
    covariance: covariance.slice(0, count).map((line) => line.slice(0, count)),
  });
  const stored = { ...costs, departure: earlier(costs.departure), arrival: earlier(costs.arrival) };
  writeFileSync(host.path("move-costs.json"), JSON.stringify(stored));
  await host.migrate();
  const read = decodeCosts(host.text("move-costs.json"));
  expect(arrivalMs({ ...read, hasReceived: true }, { memoryBytes: 0, processes: 1 })).toBe(777);
  expect(read.departure.weights).toEqual([777, ...costs.departure.weights.slice(1)]);
  expect(decodeCosts(encodeCosts(read))).toEqual(read);
});

test.for(["{", "null"])("damaged costs do not keep the agent from starting: %s", async (text) => {
  const host = newHost();
  writeFileSync(host.path("move-costs.json"), text);
  await host.migrate();
  expect(host.logger.warn).toHaveBeenCalledOnce();
  expect(host.text("version")).toBe("2\n");
});

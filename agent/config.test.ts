import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { findProgram } from "../shared/programs/installed.ts";
import { parseAgentConfig, readAgentConfig } from "./config.ts";

let prefix: string;
beforeEach(() => {
  prefix = realpathSync(mkdtempSync(join(tmpdir(), "godwit-prefix-")));
  vi.stubEnv("GODWIT_PREFIX", prefix);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(prefix, { recursive: true });
});

test("findProgram returns a path with the version, so that an update does not affect a running agent", () => {
  const tools = join(prefix, "tools");
  mkdirSync(join(tools, "bin"), { recursive: true });
  const put = (version: string): void => {
    mkdirSync(join(tools, "versions", version), { recursive: true });
    writeFileSync(join(tools, "versions", version, "runc"), "", { mode: 0o755 });
    rmSync(join(tools, "runc"), { force: true });
    symlinkSync(`versions/${version}`, join(tools, "runc"));
  };
  put("runc-1");
  symlinkSync("../runc/runc", join(tools, "bin/runc"));
  expect(findProgram("runc")).toBe(join(tools, "versions/runc-1/runc"));
  put("runc-2");
  expect(findProgram("runc")).toBe(join(tools, "versions/runc-2/runc"));
  expect(() => findProgram("no-such-program")).toThrow(/is not installed; run deploy\/setup.sh/);
});

test("an unknown key is ignored, with a warning that suggests the nearest key", () => {
  const needed = { node: "n1", stateDir: "/a", dataDir: "/b", natsUrl: "c", underlayAddress: "192.0.2.1" };
  const warn = vi.fn<(message: string) => void>();
  const config = parseAgentConfig({ ...needed, memoryByte: 1, constructor: 2 }, "agent.json", warn);
  expect(config).toStrictEqual(needed);
  expect(warn.mock.calls.flat()).toEqual([
    "agent.json: the unknown key 'memoryByte' is ignored; did you mean 'memoryBytes'?",
    "agent.json: the unknown key 'constructor' is ignored",
  ]);
});

test("the name of a shortcut is accepted, and a misspelt one is not", () => {
  const needed = { node: "n1", stateDir: "/a", dataDir: "/b", natsUrl: "c", underlayAddress: "192.0.2.1" };
  const without = (name: string) => () =>
    parseAgentConfig({ ...needed, withoutShortcuts: [name] }, "agent.json", () => undefined);
  expect(without("threads")).not.toThrow();
  expect(without("thread")).toThrow("withoutShortcuts");
});

test("of the keys of 0.4, only the one that had no effect gets a warning", () => {
  const warn = vi.fn<(message: string) => void>();
  readAgentConfig(join(import.meta.dirname, "../test/compat/spoken/v4/agent.json"), warn);
  expect(warn.mock.calls.flat()).toEqual([expect.stringContaining("'criuTrackingLibrary' is ignored")]);
});

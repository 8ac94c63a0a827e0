/** Decides whether this host's CRIU may be used. */

import { existsSync } from "node:fs";

import { isKnownCriu } from "../../../proto/contract/criu-release.ts";
import { runCommand } from "../../../shared/programs/command.ts";
import { CRIU_LIBRARY, NO_LIBRARY } from "../../criu/criu-session.ts";

const MAX_FAULT = 200;

async function kernelFault(criuPath: string): Promise<string | undefined> {
  const { code, stdout, stderr } = await runCommand(criuPath, ["check"]);
  if (code === 0) return undefined;
  const lines = `${stderr}\n${stdout}`.split("\n");
  const line = lines.find((text) => /Error|fail/i.test(text)) ?? lines.find((text) => text.trim() !== "");
  return (line ?? `criu check ends with code ${code}`).replace(/^\([^)]*\)\s*/, "").trim();
}

async function releaseFault(criuPath: string, version: string): Promise<string | undefined> {
  if (isKnownCriu(version)) return undefined;
  const fault = await (await import("./self-test.ts")).selfTest(criuPath);
  return fault && `this release is not known to Godwit, and fails its self-test: ${fault}`;
}

/** Returns why it cannot dump containers here, or an empty string. */
export async function checkpointFault(criuPath: string, version: string): Promise<string> {
  if (!existsSync(CRIU_LIBRARY)) return NO_LIBRARY;
  return ((await kernelFault(criuPath)) ?? (await releaseFault(criuPath, version)) ?? "").slice(0, MAX_FAULT);
}

/**
 * Fills Node's compile cache on this machine for the virtual ones. Godwit would fill it at its first start, which takes an
 * emulated processor ten minutes. The cache knows a source by its path, and has a part for each user and set of flags.
 */

import { execFileSync } from "node:child_process";
import { join } from "node:path";

import { AGENT_FLAGS } from "../../agent/shim/agent-flags.ts";
import { CODE_CACHE } from "../../services/dev/mod.ts";
import { IMAGES, type VirtualMachine } from "./machine.ts";

export const REPOSITORY = join(import.meta.dirname, "../..");
/** This folder stands in for a host's /opt/godwit while the sources are compiled. */
const STAGE = `${IMAGES}/stage`;
/** `compileAsInstalled` leaves its cache in this folder. */
export const COMPILED = `${STAGE}/compiled`;
/** These must match the flags for V8 in godwit-api.service, or the API ignores the cache. */
const API_FLAGS = ["--external-memory-accounted-in-global-limit"];
const COMPILE = `${import.meta.dirname}/compile.ts`;
const TIMEOUT_MS = 900_000;

/** Completes this machine's own cache, for a machine that has the checkout at the same path. */
export function compileSources(): void {
  const options = { env: { ...process.env, ...CODE_CACHE }, timeout: TIMEOUT_MS };
  for (const flags of [[], AGENT_FLAGS])
    execFileSync(process.execPath, [...flags, COMPILE, REPOSITORY], options);
}

/** Compiles a checkout or an unpacked package for a machine that has it in /opt/godwit/app. */
export function compileAsInstalled(app: string): void {
  const env = { ...process.env, APP: app, STAGE, NODE_COMPILE_CACHE: "/opt/godwit/compiled" };
  const script = `mkdir -p "$STAGE/app"; mount --bind "$APP" "$STAGE/app"; mount --rbind "$STAGE" /opt/godwit
    "$@"; chmod -R a+rX $NODE_COMPILE_CACHE`;
  for (const flags of [[], AGENT_FLAGS, API_FLAGS]) {
    const node = [process.execPath, ...flags, COMPILE, "/opt/godwit/app"];
    execFileSync("unshare", ["--mount", "sh", "-ec", script, "sh", ...node], { env, timeout: TIMEOUT_MS });
  }
}

/** Lets the command and the units find the machine's copy of `COMPILED`, which must be writable. */
export async function useCompiledCode(machine: VirtualMachine, copy: string): Promise<void> {
  await machine.sh(`set -e; for to in /opt/godwit/cache/node /var/lib/godwit/code-cache; do
    mkdir -p $to; ln -s ${copy}/* $to; done; mkdir /etc/systemd/system/godwit-api.service.d`);
  // The API's user has its id only when the unit starts, and may write only in the unit's own folder.
  const link = `[ -d $NODE_COMPILE_CACHE ] || for part in ${copy}/*-0; do
    mkdir -p $NODE_COMPILE_CACHE; cp -rs $part $NODE_COMPILE_CACHE/$(basename $part 0)$(id -u); done`;
  await machine.writeFile("/link-compiled", link, "644");
  await machine.writeFile(
    "/etc/systemd/system/godwit-api.service.d/compiled.conf",
    "[Service]\nExecStartPre=sh -e /link-compiled\n",
    "644",
  );
}

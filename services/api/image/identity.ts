/** Names, configurations and digests of images. They do not depend on the archive that an image came in. */

import { createHash } from "node:crypto";
import { isImageName } from "../../../proto/contract/image-name.ts";
import type { ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError, malformed } from "../../../shared/error.ts";

/**
 * Computes "sha256:<hex>" over the configuration and the ordered diff ids, as JSON with its keys
 * in alphabetical order and without spaces. The same content gives the same digest on every
 * machine and in every version.
 */
export function imageDigest(config: ImageConfig, diffIds: readonly string[]): string {
  const canonical = JSON.stringify({
    config: {
      cmd: config.cmd,
      entrypoint: config.entrypoint,
      env: config.env,
      // It is left out when empty, so that images from before there were stop signals keep their digest.
      ...(config.stopSignal === "" ? {} : { stopSignal: config.stopSignal }),
      user: config.user,
      workingDir: config.workingDir,
    },
    diffIds,
  });
  return `sha256:${createHash("sha256").update(canonical).digest("hex")}`;
}

/**
 * Overrides the configuration field by field. An empty field does not override, and variables
 * are merged by their name.
 */
export function mergeConfig(base: ImageConfig, overrides: ImageConfig | undefined): ImageConfig {
  if (overrides === undefined) return base;
  for (const variable of overrides.env) {
    if (!variable.includes("=")) throw malformed("variable", variable, "NAME=VALUE");
  }
  const names = new Set(overrides.env.map(nameOf));
  const isSameProgram = overrides.entrypoint.length + overrides.cmd.length === 0;
  return {
    volumes: [...new Set([...base.volumes, ...overrides.volumes])],
    exposedPorts: [...new Set([...base.exposedPorts, ...overrides.exposedPorts])],
    health: overrides.health ?? (isSameProgram ? base.health : undefined),
    forBuilds: overrides.forBuilds ?? base.forBuilds,
    // A new entry point makes the old arguments meaningless, as it does for `docker run --entrypoint`.
    entrypoint: overrides.entrypoint.length > 0 ? overrides.entrypoint : base.entrypoint,
    cmd: overrides.cmd.length > 0 ? overrides.cmd : overrides.entrypoint.length > 0 ? [] : base.cmd,
    env: [...base.env.filter((variable) => !names.has(nameOf(variable))), ...overrides.env],
    workingDir: overrides.workingDir === "" ? base.workingDir : overrides.workingDir,
    user: overrides.user === "" ? base.user : overrides.user,
    stopSignal: overrides.stopSignal === "" ? base.stopSignal : overrides.stopSignal,
  };
}
const nameOf = (variable: string): string => variable.split("=", 1)[0] ?? "";

export function checkImageName(name: string): void {
  if (isImageName(name)) return;
  throw new GodwitError(
    "invalid",
    `invalid image name ${JSON.stringify(name)}; use at most 255 lower-case letters and digits, with . _ - / : @ between them; a tag may have capitals`,
  );
}

/** Reads and writes the image configuration that docker-archives and OCI layouts share. */

import { isImageDigest } from "../../../proto/contract/image-name.ts";
import { type HealthCheck, type Image, ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Shape } from "./json-shape.ts";

export interface OciImageConfig {
  readonly config: ImageConfig;
  readonly diffIds: readonly string[];
  /** Architecture; empty when the configuration does not say. */
  readonly arch: string;
}

export function readOciConfig(json: Shape, layers: number): OciImageConfig {
  const architecture = json.field("architecture").optionalString();
  const os = json.field("os").optionalString();
  if ((architecture !== "" && architecture !== "amd64") || (os !== "" && os !== "linux")) {
    throw new GodwitError("invalid", `the image is for ${os}/${architecture}; the hosts run linux/amd64`);
  }
  const diffIds = json.field("rootfs").field("diff_ids").optionalStrings();
  if (diffIds.length !== layers) {
    throw new GodwitError(
      "corrupt",
      `the image's configuration lists ${diffIds.length} layers, but its manifest lists ${layers}`,
    );
  }
  for (const id of diffIds) checkDigest(id);
  const config = json.field("config");
  if (config.absent) return { config: ImageConfig.create(), diffIds, arch: architecture };
  const [triggers, shell] = [
    config.field("OnBuild").optionalStrings(),
    config.field("Shell").optionalStrings(),
  ];
  return {
    config: {
      entrypoint: config.field("Entrypoint").optionalStrings(),
      cmd: config.field("Cmd").optionalStrings(),
      env: config.field("Env").optionalStrings(),
      workingDir: config.field("WorkingDir").optionalString(),
      user: config.field("User").optionalString(),
      stopSignal: config.field("StopSignal").optionalString(),
      volumes: config.field("Volumes").optionalKeys(),
      exposedPorts: config.field("ExposedPorts").optionalKeys(),
      health: healthOf(config.field("Healthcheck")),
      forBuilds: triggers.length + shell.length > 0 ? { triggers, shell } : undefined,
    },
    diffIds,
    arch: architecture,
  };
}

const NS_IN_MS = 1e6;
/** Docker's default for the interval and the timeout of a health check. */
const USUAL_MS = 30_000;
/** Docker takes any times and counts. These bounds are within what schedulers accept. */
const HEALTH_BOUNDS = { leastMs: 1_000, mostMs: 86_400_000, mostRetries: 100 };

function healthOf(check: Shape): HealthCheck | undefined {
  const [kind, ...words] = check.absent ? [] : check.field("Test").optionalStrings();
  if ((kind !== "CMD" && kind !== "CMD-SHELL") || (words[0] ?? "") === "") return undefined;
  const { leastMs, mostMs, mostRetries } = HEALTH_BOUNDS;
  const within = (value: number, least: number, most: number): number =>
    Math.round(Math.min(Math.max(value, least), most));
  const msOf = (name: string): number => check.field(name).optionalNumber() / NS_IN_MS;
  return {
    probe: { $case: "command", value: { arguments: kind === "CMD" ? words : ["/bin/sh", "-c", ...words] } },
    intervalMs: within(msOf("Interval") || USUAL_MS, leastMs, mostMs),
    timeoutMs: within(msOf("Timeout") || USUAL_MS, leastMs, mostMs),
    startPeriodMs: within(msOf("StartPeriod"), 0, mostMs),
    retries: within(check.field("Retries").optionalNumber(), 0, mostRetries),
  };
}

/** Returns the image's configuration as a document that `readOciConfig` and other tools read. */
export function ociConfigOf(
  { config = ImageConfig.create(), importedAtMs }: Image,
  diffIds: readonly string[],
): object {
  const setOf = (keys: readonly string[]): object => Object.fromEntries(keys.map((key) => [key, {}]));
  const { forBuilds, health } = config;
  const created = new Date(importedAtMs).toISOString();
  return {
    architecture: "amd64",
    os: "linux",
    created,
    history: diffIds.map(() => ({ created })),
    rootfs: { type: "layers", diff_ids: diffIds },
    config: {
      Entrypoint: config.entrypoint,
      Cmd: config.cmd,
      Env: config.env,
      WorkingDir: config.workingDir,
      User: config.user,
      StopSignal: config.stopSignal,
      Volumes: setOf(config.volumes),
      ExposedPorts: setOf(config.exposedPorts),
      OnBuild: forBuilds?.triggers,
      Shell: forBuilds?.shell,
      Healthcheck:
        health?.probe?.$case === "command"
          ? {
              Test: ["CMD", ...health.probe.value.arguments],
              Interval: health.intervalMs * NS_IN_MS,
              Timeout: health.timeoutMs * NS_IN_MS,
              StartPeriod: health.startPeriodMs * NS_IN_MS,
              Retries: health.retries,
            }
          : undefined,
    },
  };
}

export function checkDigest(digest: string): string {
  if (!isImageDigest(digest))
    throw new GodwitError(
      "invalid",
      `${JSON.stringify(digest)} is not a digest of the form sha256:<64 hexadecimal digits>`,
    );
  return digest;
}

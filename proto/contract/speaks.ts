/**
 * One number says what a scheduler or an agent speaks. It rises by one with each release, and a cluster upgrades live
 * only from the number before.
 */

import type { NodeInfo } from "../gen/godwit/v1/log.ts";
import { Feature } from "./sandbox.ts";

export const SPEAKS = 16;
export const OLDEST_PEER = SPEAKS - 1;

/** Schedulers of 0.4 demand these of a host. Every agent since then has them, so nothing else reads them. */
// prettier-ignore
const DEMANDED = [
  "sandbox", "name-servers", "networks", "secrets", "secret-files", "project-names", "verified-moves", "keep-unhealthy",
  "loopback-ports", "boot-id", "files-first", "older-dumps", "stopped-moves", "leaving", "short-lease", "signals", "sleep",
  "shared-sleep", "volume-subpaths", "compose", "seccomp-unconfined", "kept-volumes",
];

/** Returns a host's features as its agent announces them. */
export const announced = (features: readonly string[]): string[] => [
  ...features,
  ...DEMANDED,
  ...(features.includes(Feature.volumes) ? ["root-volumes", "shared-volumes"] : []),
];

/** Agents of 0.4 announce no number, and are known by their features. */
export const spokenBy = ({ features, speaks }: Pick<NodeInfo, "features" | "speaks">): number =>
  speaks ?? (DEMANDED.every((one) => features.includes(one)) ? OLDEST_PEER : 0);

export const tooOld = (peer: string): string =>
  `${peer} is more than one release behind: upgrade the cluster to 0.4 first, or stop all of it before you upgrade`;

/**
 * Writes a container's secrets and configuration files to its tmpfs mounts. They never reach this host's disks in the
 * clear, except as carried-configs.ts says, and move with the container like the rest of its tmpfs content.
 */

import { chmodSync, lchownSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { TimeoutError } from "@nats-io/transport-node";

import { GodwitError, isErrorCode, messageOf } from "../../../shared/error.ts";
import { isNobody } from "../../../shared/net/nats-errors.ts";
import {
  checkSecretName,
  kindOf,
  secretFolder,
  secretFolderAbove,
  targetOf,
} from "../../../proto/contract/secrets.ts";
import { secretSubject } from "../../../proto/contract/subjects.ts";
import { SecretAnswer, SecretQuestion } from "../../../proto/gen/godwit/v1/secret.ts";
import type { SecretMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { rootIdOf } from "../../model/user-ids.ts";
import { carriedConfig } from "./carried-configs.ts";
import type { RuntimeHost } from "../runtime-host.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { folderInside } from "../../native/read-inside.ts";
import { boundFilesOf, makeFolders, makeMountPoint } from "./bound-files.ts";
import { boundFolder, memoryMountsOf } from "./memory-mounts.ts";
import type { ContainerPaths } from "./paths.ts";

const ANSWER_MS = 3_000;
const RETRY_MS = 1_000;

type Host = Pick<RuntimeHost, "config" | "connection" | "logger">;

/** Retries for as long as there is no leader. */
async function fetchValue(
  host: Host,
  containerId: string,
  mount: SecretMount,
  signal: AbortSignal,
): Promise<Buffer> {
  const what = `the ${kindOf(mount)} ${mount.name}`;
  const question = SecretQuestion.encode({ containerId, secret: { ...mount, project: "" } }).finish();
  for (let attempt = 1; ; attempt += 1) {
    try {
      const { data } = await host.connection.request(secretSubject(host.config.node), question, {
        timeout: ANSWER_MS,
      });
      const { error, errorCode, value } = SecretAnswer.decode(data);
      if (error === "") return value;
      throw new GodwitError(isErrorCode(errorCode) ? errorCode : "internal", error);
    } catch (cause) {
      if (!(cause instanceof TimeoutError) && !isNobody(cause))
        throw new GodwitError(GodwitError.from(cause).code, `cannot get ${what}: ${messageOf(cause)}`, {
          cause,
        });
    }
    if (attempt === 1)
      host.logger.warn({ container: containerId }, `the start waits for a leader, to get ${what}`);
    await delay(RETRY_MS, undefined, { signal });
  }
}

/** Makes a link to the secret, for a container that has no mount for it. */
function link(rootfs: string, mount: SecretMount, owner: number): void {
  using folder = folderInside(rootfs, dirname(mount.path));
  const wrong = (why: string): GodwitError =>
    new GodwitError("invalid", `cannot put ${mount.name} at ${mount.path}: ${why}`);
  if (folder === undefined) throw wrong(`the container has no folder ${dirname(mount.path)}`);
  const path = `${folder.path}/${basename(mount.path)}`;
  try {
    rmSync(path, { force: true });
  } catch {
    throw wrong("it is a folder");
  }
  symlinkSync(`${secretFolder(mount)}/${mount.name}`, path);
  lchownSync(path, owner, owner);
}

function write(path: string, value: Buffer, { gid = 0, mode, uid = 0 }: SecretMount, root: number): void {
  writeFileSync(path, value, { flag: "wx" });
  lchownSync(path, root + uid, root + gid);
  // It is world-readable by default, because programs often switch to another user before they read the file.
  chmodSync(path, mode ?? 0o444);
}

/** The container must not be running yet. Its root file system, its volumes and its tmpfs mounts must be mounted. */
export async function provideSecrets(
  host: Host,
  { containerId, spec }: ContainerRecord,
  paths: ContainerPaths,
  signal: AbortSignal,
): Promise<void> {
  const root = rootIdOf(spec);
  const bound = boundFilesOf(spec, paths);
  const targets = spec.secrets.map(targetOf);
  const written = new Set<string>();
  for (const mount of spec.secrets) {
    checkSecretName(mount);
    const value = await fetchValue(host, containerId, mount, signal);
    // The file is also there under its own name, unless another one was given that path.
    const usual = `${secretFolder(mount)}/${mount.name}`;
    const isFree = !written.has(usual) && !targets.some((one) => `${one}/`.startsWith(`${usual}/`));
    const wanted = mount.bound === true ? [targetOf(mount), ...(isFree ? [usual] : [])] : [usual];
    for (const path of wanted) {
      const above = secretFolderAbove(path);
      if (above === undefined) continue;
      const place = memoryMountsOf(spec, paths).find(({ destination }) => destination === above);
      if (place === undefined) throw new GodwitError("internal", `${above} is not mounted`);
      using folder = makeFolders(place.folder, dirname(path.slice(above.length)), root, mount);
      write(`${folder.path}/${basename(path)}`, value, mount, root);
      written.add(path);
    }
    const file = bound.find((one) => one.mount === mount);
    if (file !== undefined)
      write(`${boundFolder(paths)}/${file.name}`, carriedConfig(paths, file.name) ?? value, mount, root);
    if (mount.bound !== true && mount.path !== "") link(paths.rootfs, mount, root);
  }
  for (const file of bound) makeMountPoint(spec, paths, file);
}

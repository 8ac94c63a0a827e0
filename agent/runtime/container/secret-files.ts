/**
 * Writes a container's secrets and configuration files to its tmpfs mounts. They never reach this host's disks in the
 * clear, and move with the container like the rest of its tmpfs content.
 */

import { chmodSync, lchownSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { TimeoutError } from "@nats-io/transport-node";

import { GodwitError, isErrorCode, messageOf } from "../../../shared/error.ts";
import { isNobody } from "../../../shared/net/nats-errors.ts";
import { checkSecretName, kindOf, secretFolder } from "../../../proto/contract/secrets.ts";
import { secretSubject } from "../../../proto/contract/subjects.ts";
import { SecretAnswer, SecretQuestion } from "../../../proto/gen/godwit/v1/secret.ts";
import type { SecretMount } from "../../../proto/gen/godwit/v1/spec.ts";
import type { RuntimeHost } from "./runtime-host.ts";
import { rootIdOf } from "../../model/guest.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { folderInside } from "../../native/read-inside.ts";
import { memoryMountsOf } from "./memory-mounts.ts";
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

/** The container must not be running yet. Its root file system and tmpfs mounts must be mounted. */
export async function provideSecrets(
  host: Host,
  { containerId, spec }: ContainerRecord,
  paths: ContainerPaths,
  signal: AbortSignal,
): Promise<void> {
  const owner = rootIdOf(spec);
  for (const mount of spec.secrets) {
    checkSecretName(mount);
    const place = memoryMountsOf(spec, paths).find(({ destination }) => destination === secretFolder(mount));
    if (place === undefined) throw new GodwitError("internal", `${secretFolder(mount)} is not mounted`);
    const path = `${place.folder}/${mount.name}`;
    writeFileSync(path, await fetchValue(host, containerId, mount, signal), { flag: "wx" });
    // World-readable, because programs often switch to another user before they read the file.
    chmodSync(path, 0o444);
    lchownSync(path, owner, owner);
    if (mount.path !== "") link(paths.rootfs, mount, owner);
  }
}

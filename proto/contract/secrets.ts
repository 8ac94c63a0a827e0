/** Rules for secrets and configuration files. Pure. */

import type { SecretRef } from "../gen/godwit/v1/secret.ts";
import type { SecretMount } from "../gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";

/** A value must fit into one log entry, and into one message to a host. */
export const MAX_SECRET_BYTES = 256 * 1024;
export const MAX_SECRET_MOUNTS = 32;

type Kind = Pick<SecretMount, "config">;

export const kindOf = ({ config }: Kind): string => (config ? "config" : "secret");
export const secretFolder = ({ config }: Kind): string => (config ? "/run/configs" : "/run/secrets");
export const secretKey = (ref: SecretRef): string => `${ref.project}/${kindOf(ref)}/${ref.name}`;

/** Returns the absolute path at which the container wants the file. Relative paths begin where they do in Docker. */
export const targetOf = ({ config, name, path }: SecretMount): string => {
  if (path === "") return `${secretFolder({ config })}/${name}`;
  return path.startsWith("/") ? path : `${config ? "" : secretFolder({ config })}/${path}`;
};

/** Returns /run/secrets or /run/configs if the path is below it. */
export const secretFolderAbove = (path: string): string | undefined =>
  [false, true].map((config) => secretFolder({ config })).find((folder) => path.startsWith(`${folder}/`));

/** Lists which of /run/secrets and /run/configs a container has. */
export const secretFolders = (mounts: readonly SecretMount[]): string[] => [
  ...new Set(
    mounts.flatMap((mount) => [
      secretFolder(mount),
      (mount.bound === true && secretFolderAbove(targetOf(mount))) || secretFolder(mount),
    ]),
  ),
];

/** The name is also used as the file name. */
export function checkSecretName(secret: Pick<SecretRef, "config" | "name">): void {
  if (!/^[A-Za-z0-9][\w.-]{0,126}$/.test(secret.name))
    throw new GodwitError(
      "invalid",
      `the name of a ${kindOf(secret)} has letters, digits and . _ -, and begins with a letter or a digit`,
    );
}

/** An image's VOLUME says that a folder holds data. Finds those that lie in a container's own files. Pure. */

import type { SecretMount } from "../gen/godwit/v1/spec.ts";
import { secretFolders, targetOf } from "./secrets.ts";
import { isWithin } from "./volumes.ts";

/** Files at these paths are temporary, and most images have symbolic links among them. */
const TRANSIENT = /^(\/var)?\/(run|lock)(\/|$)|^\/(dev|proc|sys)(\/|$)/;
/** A Dockerfile with VOLUME ['/data'] declares this very text, and its program does not write there. */
const MISQUOTED = /^\[|[,\]]$/;

type Mounts = readonly { readonly path: string }[];

export interface Mounting {
  readonly volumes: Mounts;
  readonly secrets: readonly SecretMount[];
  readonly sandbox?: { readonly system: boolean; readonly tmpfs: Mounts } | undefined;
}

/** Returns the VOLUMEs that no mount covers, sorted. One that lies within another is left out. */
export function unmountedVolumes(
  { sandbox, secrets, volumes }: Mounting,
  image: { readonly config?: { readonly volumes: readonly string[] } | undefined } | undefined,
): string[] {
  if (!image?.config?.volumes.length) return [];
  const declared = image.config.volumes
    .filter((path) => !MISQUOTED.test(path))
    .map((path) => path.split("/").filter((name) => name !== "" && name !== "."))
    .flatMap((names) => (names.length === 0 || names.includes("..") ? [] : `/${names.join("/")}`));
  const mounted = [
    ...[...volumes, ...(sandbox?.tmpfs ?? [])].map(({ path }) => path),
    ...secretFolders(secrets),
    ...secrets.map(targetOf),
    ...(sandbox?.system === true ? ["/tmp"] : []),
  ];
  return [...new Set(declared)]
    .filter((path) => !TRANSIENT.test(path))
    .filter(
      (path) =>
        ![...mounted, ...declared.filter((one) => one !== path)].some((outer) => isWithin(path, outer)),
    )
    .sort();
}

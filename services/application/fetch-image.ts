/** Has skopeo download an image, or the layers of it that are still needed, into an OCI layout. */

import { createHash } from "node:crypto";
import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { isImageDigest, withoutTagIfPinned } from "../../proto/contract/image-name.ts";
import { isWatched } from "../local/progress.ts";
import { skopeo } from "./skopeo.ts";

export interface FetchOptions {
  readonly insecure: boolean;
  readonly signal: AbortSignal;
}

export interface Fetched {
  /** The path of the OCI layout. */
  readonly layout: string;
  /** Identifies the image in the registry. */
  readonly pulledId: string;
}

export const digestOf = (bytes: Buffer): string =>
  `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
const sourceOf = (reference: string): string => `docker://${withoutTagIfPinned(reference)}`;
const blobIn = (layout: string, digest: string): string => `${layout}/blobs/${digest.replace(":", "/")}`;

function copy(
  from: string,
  to: string,
  failure: string,
  { insecure, signal }: FetchOptions,
): Promise<Buffer> {
  const flags = ["--remove-signatures", "--retry-times=2", ...(insecure ? ["--src-tls-verify=false"] : [])];
  return skopeo(["copy", ...flags, from, to], { failure, showsProgress: isWatched(), signal });
}

function inspect(reference: string, what: string[], { insecure, signal }: FetchOptions): Promise<Buffer> {
  const flags = [...what, "--retry-times=2", ...(insecure ? ["--tls-verify=false"] : [])];
  return skopeo(["inspect", ...flags, sourceOf(reference)], {
    failure: `could not pull ${reference}`,
    signal,
  });
}

/** The configuration lists the digests of all layers, so its own digest stands for the whole image. */
export const configInRegistry = (reference: string, options: FetchOptions): Promise<Buffer> =>
  inspect(reference, ["--raw", "--config"], options);

async function addBlob(layout: string, bytes: Buffer): Promise<{ digest: string; size: number }> {
  await writeFile(blobIn(layout, digestOf(bytes)), bytes);
  return { digest: digestOf(bytes), size: bytes.length };
}

async function setManifest(layout: string, manifest: Buffer): Promise<void> {
  const manifests = [await addBlob(layout, manifest)];
  await writeFile(`${layout}/index.json`, JSON.stringify({ schemaVersion: 2, manifests }));
  await writeFile(`${layout}/oci-layout`, JSON.stringify({ imageLayoutVersion: "1.0.0" }));
}

/**
 * Uses skopeo's transport `dir`, because skopeo's conversion to OCI rewrites the image's configuration and drops keys that
 * only Docker has, such as Healthcheck.
 */
export async function fetchWhole(reference: string, folder: string, options: FetchOptions): Promise<Fetched> {
  const [fetched, layout] = [`${folder}/fetched`, `${folder}/layout`];
  await copy(sourceOf(reference), `dir:${fetched}`, `could not pull ${reference}`, options);
  const manifest = await readFile(`${fetched}/manifest.json`);
  const { config, schemaVersion } = JSON.parse(manifest.toString()) as {
    config?: { digest: string };
    schemaVersion: number;
  };
  // Images with Docker's first schema have no file with their configuration, so skopeo has to make one.
  if (schemaVersion === 1)
    await copy(
      `dir:${fetched}`,
      `oci:${layout}`,
      `could not convert ${reference} from Docker's schema 1`,
      options,
    );
  else {
    for (const name of ["manifest.json", "version"]) await rm(`${fetched}/${name}`);
    await mkdir(`${layout}/blobs`, { recursive: true });
    await rename(fetched, `${layout}/blobs/sha256`);
    await setManifest(layout, manifest);
  }
  return { layout, pulledId: config?.digest ?? digestOf(manifest) };
}

export function diffIdsIn(config: Buffer): string[] {
  try {
    return (JSON.parse(config.toString()) as { rootfs: { diff_ids: unknown[] } }).rootfs.diff_ids.map(String);
  } catch {
    return []; // schema 1 has no configuration, and the import says what is wrong with any other
  }
}

/**
 * Leaves out the layers with these diff ids. Returns undefined if the image has none of them. If the tag moves meanwhile,
 * the import refuses the layers that do not match `config`.
 */
export async function fetchWithout(
  stored: ReadonlySet<string>,
  { config, reference }: { readonly config: Buffer; readonly reference: string },
  folder: string,
  options: FetchOptions,
): Promise<Fetched | undefined> {
  const areStored = diffIdsIn(config).map((diffId) => stored.has(diffId));
  if (!areStored.includes(true)) return undefined;
  const described = JSON.parse(String(await inspect(reference, ["--no-tags"], options))) as {
    Layers: string[];
  };
  const skipped = new Set(described.Layers.filter((digest, at) => areStored[at] && isImageDigest(digest)));
  const layout = `${folder}/rest`;
  await mkdir(`${layout}/blobs/sha256`, { recursive: true });
  // skopeo downloads no blob for which a layout has a file. Its transport `dir` would empty the folder first.
  for (const digest of skipped) await writeFile(blobIn(layout, digest), "");
  await copy(sourceOf(reference), `oci:${layout}`, `could not pull ${reference}`, options);
  for (const digest of skipped) await rm(blobIn(layout, digest));
  const index = JSON.parse(await readFile(`${layout}/index.json`, "utf8")) as {
    manifests: [{ digest: string }];
  };
  const converted = JSON.parse(await readFile(blobIn(layout, index.manifests[0].digest), "utf8")) as object;
  await setManifest(
    layout,
    Buffer.from(JSON.stringify({ ...converted, config: await addBlob(layout, config) })),
  );
  return { layout, pulledId: digestOf(config) };
}

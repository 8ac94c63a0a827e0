/**
 * Has skopeo download an image, or the layers of it that are still needed, into an OCI layout. Each run of skopeo fetches
 * the manifest, which registries count against their limit of pulls. So a pull takes one run.
 */

import { createHash } from "node:crypto";
import { mkdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { isImageDigest, withoutTagIfPinned } from "../../proto/contract/image-name.ts";
import type { PulledLayers } from "../../proto/gen/godwit/v1/spec.ts";
import { messageOf } from "../../shared/error.ts";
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
  readonly pulledLayers: PulledLayers | undefined;
}

interface Manifest {
  readonly schemaVersion: number;
  readonly config?: { readonly digest: string };
  readonly layers?: readonly { readonly digest: string }[];
}

const digestOf = (bytes: Buffer): string => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
const sourceOf = (reference: string): string => `docker://${withoutTagIfPinned(reference)}`;
const blobIn = (layout: string, digest: string): string => `${layout}/blobs/${digest.replace(":", "/")}`;

function copy(
  from: string,
  to: string,
  failure: string,
  { insecure, signal }: FetchOptions,
  ...more: string[]
): Promise<Buffer> {
  const flags = ["--remove-signatures", "--retry-times=2", ...(insecure ? ["--src-tls-verify=false"] : [])];
  return skopeo(["copy", ...flags, ...more, from, to], { failure, showsProgress: isWatched(), signal });
}

/** Fails unless the registry supplies the image. */
export function configInRegistry(reference: string, { insecure, signal }: FetchOptions): Promise<Buffer> {
  const flags = ["--raw", "--config", "--retry-times=2", ...(insecure ? ["--tls-verify=false"] : [])];
  return skopeo(["inspect", ...flags, sourceOf(reference)], {
    failure: `could not pull ${reference}`,
    signal,
  });
}

/** The configuration lists the digests of all layers, so its own digest stands for the whole image. */
function fetchedOf(layout: string, manifest: Buffer): Fetched {
  const { config, layers } = JSON.parse(manifest.toString()) as Manifest;
  const digests = layers?.map(({ digest }) => digest).filter(isImageDigest);
  return { layout, pulledId: config?.digest ?? digestOf(manifest), pulledLayers: digests && { digests } };
}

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
  const { schemaVersion } = JSON.parse(manifest.toString()) as Manifest;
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
  return fetchedOf(layout, manifest);
}

export function diffIdsIn(config: Buffer): string[] {
  try {
    return (JSON.parse(config.toString()) as { rootfs: { diff_ids: unknown[] } }).rootfs.diff_ids.map(String);
  } catch {
    return []; // schema 1 has no configuration, and the import says what is wrong with any other
  }
}

/**
 * Leaves out the layers that have these digests in the registry. Returns undefined if only `fetchWhole` can do the job:
 * the image has Docker's first schema, or skopeo is older than 1.6.
 */
export async function fetchWithout(
  stored: ReadonlySet<string>,
  reference: string,
  folder: string,
  options: FetchOptions,
): Promise<Fetched | undefined> {
  const layout = `${folder}/rest`;
  await mkdir(`${layout}/blobs/sha256`, { recursive: true });
  // skopeo downloads no layer for which a layout has a file. Its transport `dir` would empty the folder first.
  const skipped = [...stored].filter(isImageDigest).map((digest) => blobIn(layout, digest));
  for (const path of skipped) await writeFile(path, "");
  try {
    // The flag prevents the conversion to OCI.
    const failure = `could not pull ${reference}`;
    await copy(sourceOf(reference), `oci:${layout}`, failure, options, "--preserve-digests");
  } catch (error) {
    if (/unknown flag|manifest conversion|cannot modify/i.test(messageOf(error))) return undefined;
    throw error;
  }
  for (const path of skipped) if ((await stat(path)).size === 0) await rm(path);
  const index = JSON.parse(await readFile(`${layout}/index.json`, "utf8")) as {
    manifests: [{ digest: string }];
  };
  const manifest = await readFile(blobIn(layout, index.manifests[0].digest));
  await setManifest(layout, manifest);
  const fetched = fetchedOf(layout, manifest);
  return fetched.pulledLayers && fetched;
}

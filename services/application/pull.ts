/** Has skopeo fetch images from registries, on the machine where the command runs, and imports them. */

import { createHash } from "node:crypto";
import { mkdir, mkdtempDisposable, readFile, rename, rm, writeFile } from "node:fs/promises";
import {
  imageCalled,
  isImageName,
  isImageOfContainer,
  shortestImageName,
  withCaseOnlyInTag,
  withoutTagIfPinned,
} from "../../proto/contract/image-name.ts";
import { DEFAULT_PROJECT, hasRight, projectsWith } from "../../proto/contract/rights.ts";
import type { ImageInfo, ImportImageHeader } from "../../proto/gen/godwit/v1/api.ts";
import { ImageConfig } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { tarOfFolder } from "../cli/folder-tar.ts";
import { isWatched } from "../cli/session.ts";
import { upload } from "../cli/upload.ts";
import type { ApiClient } from "../client/api-client.ts";
import { skopeo } from "./skopeo.ts";

interface PullOptions {
  /** The image gets this name in the cluster, by default the reference. */
  readonly name?: string | undefined;
  readonly project?: string | undefined;
  readonly insecure: boolean;
  /** Downloads the image even if the cluster has it as it is. */
  readonly force?: boolean;
  readonly signal: AbortSignal;
}

const hashOf = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");
const sourceOf = (reference: string): string => `docker://${withoutTagIfPinned(reference)}`;

/**
 * Turns a folder of skopeo's transport `dir` into an OCI layout. skopeo's own conversion writes the image's
 * configuration anew, and drops the keys that only Docker has, such as Healthcheck.
 */
async function makeLayout(fetched: string, manifest: Buffer, layout: string): Promise<void> {
  const hash = hashOf(manifest);
  await rename(`${fetched}/manifest.json`, `${fetched}/${hash}`);
  await rm(`${fetched}/version`);
  await mkdir(`${layout}/blobs`, { recursive: true });
  await rename(fetched, `${layout}/blobs/sha256`);
  const manifests = [{ digest: `sha256:${hash}`, size: manifest.length }];
  await writeFile(`${layout}/index.json`, JSON.stringify({ schemaVersion: 2, manifests }));
  await writeFile(`${layout}/oci-layout`, JSON.stringify({ imageLayoutVersion: "1.0.0" }));
}

/** Returns the path of an OCI layout in the folder, and what identifies the image in the registry. */
async function fetchImage(
  reference: string,
  folder: string,
  { insecure, signal }: PullOptions,
): Promise<{ layout: string; pulledId: string }> {
  const [fetched, layout] = [`${folder}/fetched`, `${folder}/layout`];
  const flags = ["--remove-signatures", "--retry-times=2", ...(insecure ? ["--src-tls-verify=false"] : [])];
  const copy = (from: string, to: string, failure: string): Promise<unknown> =>
    skopeo(["copy", ...flags, from, to], { failure, showsProgress: isWatched(), signal });
  await copy(sourceOf(reference), `dir:${fetched}`, `could not pull ${reference}`);
  const manifest = await readFile(`${fetched}/manifest.json`);
  const { config, schemaVersion } = JSON.parse(manifest.toString()) as {
    config?: { digest: string };
    schemaVersion: number;
  };
  // Images with Docker's first schema have no file with their configuration, so skopeo has to make one.
  if (schemaVersion === 1)
    await copy(`dir:${fetched}`, `oci:${layout}`, `could not convert ${reference} from Docker's schema 1`);
  else await makeLayout(fetched, manifest, layout);
  return { layout, pulledId: config?.digest ?? `sha256:${hashOf(manifest)}` };
}

/** The configuration lists the digests of all layers, so its own digest stands for the whole image. */
async function idInRegistry(reference: string, { insecure, signal }: PullOptions): Promise<string> {
  const flags = ["--raw", "--config", "--retry-times=2", ...(insecure ? ["--tls-verify=false"] : [])];
  const failure = `could not pull ${reference}`;
  return `sha256:${hashOf(await skopeo(["inspect", ...flags, sourceOf(reference)], { failure, signal }))}`;
}

/** Returns the image that an import under this name would replace, if nothing but its content could change by that. */
async function formerImage(
  api: ApiClient,
  name: string,
  given: string | undefined,
): Promise<ImageInfo | undefined> {
  const [{ images }, { grants }] = await Promise.all([api.call("listImages", {}), api.call("whoAmI", {})]);
  const mayShare = hasRight(grants, "run");
  const project = given || (mayShare ? undefined : (onlyOf(projectsWith(grants, "run")) ?? DEFAULT_PROJECT));
  if (!hasRight(grants, "run", project)) return undefined;
  const stored = mayShare || name.startsWith(`${project}/`) ? name : `${project}/${name}`;
  // An import also makes its image the one that counts among the spellings of the name.
  const [latest] = images
    .filter((one) => one.project === project && shortestImageName(one.name) === shortestImageName(stored))
    .sort((a, b) => b.importedAtMs - a.importedAtMs);
  return latest?.name === stored ? latest : undefined;
}

export async function pullImage(api: ApiClient, reference: string, options: PullOptions): Promise<ImageInfo> {
  const casedName = options.name ?? withCaseOnlyInTag(reference);
  const former = options.force ? undefined : await formerImage(api, casedName, options.project);
  if (former?.pulledId !== undefined && former.pulledId === (await idInRegistry(reference, options)))
    return { ...former, notices: ["the image has not changed, so it was not downloaded; --force does that"] };
  // Images can be too large for /tmp, which is often in memory.
  await using work = await mkdtempDisposable(`${process.env["TMPDIR"] ?? "/var/tmp"}/godwit-pull-`);
  const { layout, pulledId } = await fetchImage(reference, work.path, options);
  const { chunks, totalBytes } = await tarOfFolder(layout);
  async function* untilAborted(): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      options.signal.throwIfAborted();
      yield chunk;
    }
  }
  const name = options.name ?? reference.toLowerCase();
  await api.findLeader();
  return await upload<ImportImageHeader, ImageInfo>(
    (done) => api.stub.importImage(done),
    { name, casedName, pulledId, format: "oci", config: ImageConfig.create(), project: options.project },
    { chunks: untilAborted(), totalBytes },
  );
}

/**
 * Returns the names for which the cluster has no image under any spelling.
 * @param project The project that is to run the images. Without one, it is the caller's only project, or the default.
 */
export async function missingImages(
  api: ApiClient,
  names: readonly string[],
  project: string | undefined,
): Promise<string[]> {
  if (names.length === 0) return [];
  const { images } = await api.call("listImages", {});
  const absent = [...new Set(names)].filter((name) => imageCalled(images, name, []) === undefined);
  if (absent.length === 0) return [];
  const own = project || onlyOf(projectsWith((await api.call("whoAmI", {})).grants, "run"));
  return absent.filter((name) => imageCalled(images, name, [own || DEFAULT_PROJECT]) === undefined);
}

const onlyOf = (projects: readonly string[]): string | undefined =>
  projects.length === 1 ? projects[0] : undefined;

/** Like Docker, Godwit trusts a registry on this machine without TLS. */
const isOnLoopback = (reference: string): boolean =>
  /^(localhost|127(\.\d{1,3}){3})(:\d+)?\//.test(reference);

/** Returns false for names that no registry can have, and for all names if GODWIT_PULL is "never". */
export function mayPull(name: string): boolean {
  const policy = process.env["GODWIT_PULL"] || "missing";
  if (policy !== "missing" && policy !== "never")
    throw new GodwitError("invalid", `GODWIT_PULL is ${JSON.stringify(policy)}; use missing or never`);
  return policy === "missing" && isImageName(name.toLowerCase()) && !isImageOfContainer(name);
}

/**
 * Pulls the images that the cluster lacks, and returns them. They are shared if the caller may run containers in the
 * whole cluster, and otherwise the project's own. Names that `mayPull` refuses are left to the call that needs them.
 * @param options.onPull It is called before each pull.
 */
export async function pullMissingImages(
  api: ApiClient,
  names: readonly string[],
  options: {
    readonly project: string | undefined;
    /** Pulls them even if the cluster has them. */
    readonly again?: boolean;
    readonly signal: AbortSignal;
    readonly onPull: (name: string) => void;
  },
): Promise<ImageInfo[]> {
  const wanted = names.filter(mayPull);
  const missing = options.again === true ? wanted : await missingImages(api, wanted, options.project);
  if (missing.length === 0) return [];
  const { grants } = await api.call("whoAmI", {});
  const project = hasRight(grants, "run") ? undefined : options.project;
  // The cluster would refuse the import anyway, but only after the whole download.
  if (!projectsWith(grants, "run").some((one) => one === "" || one === (project || one))) return [];
  const pulled: ImageInfo[] = [];
  for (const [name = ""] of Map.groupBy(missing, shortestImageName).values()) {
    options.onPull(name);
    try {
      pulled.push(await pullImage(api, name, { ...options, project, insecure: isOnLoopback(name) }));
    } catch (cause) {
      if (!(cause instanceof GodwitError) || cause.code !== "not-found") throw cause;
      throw new GodwitError(cause.code, `there is no image ${name}: ${messageOf(cause)}`, { cause });
    }
  }
  return pulled;
}

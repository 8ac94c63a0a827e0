/** Has skopeo fetch images from registries, on the machine where the command runs, and imports them. */

import { mkdtempDisposable } from "node:fs/promises";
import {
  imageCalled,
  isImageName,
  isImageOfContainer,
  shortestImageName,
  withCaseOnlyInTag,
} from "../../proto/contract/image-name.ts";
import { DEFAULT_PROJECT, hasRight, projectsWith } from "../../proto/contract/rights.ts";
import type { ImageInfo } from "../../proto/gen/godwit/v1/api.ts";
import { ImageConfig } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { tarOfFolder } from "../local/folder-tar.ts";
import { uploadImage } from "../local/upload.ts";
import type { ApiClient } from "../client/api-client.ts";
import { GRPC, isCallFailure } from "../client/call-failure.ts";
import {
  configInRegistry,
  digestOf,
  type Fetched,
  type FetchOptions,
  fetchWhole,
  fetchWithout,
} from "./fetch-image.ts";

interface PullOptions extends FetchOptions {
  /** The image gets this name in the cluster, by default the reference. */
  readonly name?: string | undefined;
  readonly project?: string | undefined;
  /** Downloads the image even if the cluster has it as it is. */
  readonly force?: boolean;
}

interface Present {
  /** The image that the import would replace, if the name already resolves to it, so that only its content could change. */
  readonly former: ImageInfo | undefined;
  /** The import may leave out the layers with these diff ids. */
  readonly stored: ReadonlySet<string>;
}

/** Says where an import puts an image, if its header has this name and this project. */
export function destinationOf(
  grants: Parameters<typeof hasRight>[0],
  name: string,
  given: string | undefined,
) {
  const mayShare = hasRight(grants, "run");
  const project = given || (mayShare ? undefined : (onlyOf(projectsWith(grants, "run")) ?? DEFAULT_PROJECT));
  return { project, storedName: mayShare || name.startsWith(`${project}/`) ? name : `${project}/${name}` };
}

/** Returns the diff ids of the layers that an import into the project may leave out. */
export const storedLayers = (images: readonly ImageInfo[], project: string | undefined): Set<string> =>
  new Set(images.flatMap((one) => ([undefined, project].includes(one.project) ? one.diffIds : [])));

async function presentFor(
  api: ApiClient,
  name: string,
  given: string | undefined,
): Promise<Present | undefined> {
  const [{ images }, { grants }] = await Promise.all([api.call("listImages", {}), api.call("whoAmI", {})]);
  const { project, storedName: stored } = destinationOf(grants, name, given);
  if (!hasRight(grants, "run", project)) return undefined;
  // Among the spellings of a name, the most recently imported image wins.
  const [latest] = images
    .filter((one) => one.project === project && shortestImageName(one.name) === shortestImageName(stored))
    .sort((a, b) => b.importedAtMs - a.importedAtMs);
  return {
    former: latest?.name === stored ? latest : undefined,
    stored: storedLayers(images, project),
  };
}

/** An import fails with one of these codes if a layer was removed from the cluster, or the tag has moved during the pull. */
const OUTDATED: readonly number[] = [GRPC.notFound, GRPC.invalidArgument, GRPC.dataLoss];
export const lacksLayers = (error: unknown): error is { readonly details: string } =>
  isCallFailure(error) && OUTDATED.includes(error.code);

export async function pullImage(api: ApiClient, reference: string, options: PullOptions): Promise<ImageInfo> {
  const name = options.name ?? reference.toLowerCase();
  const casedName = options.name ?? withCaseOnlyInTag(reference);
  async function send({ layout, pulledId }: Fetched): Promise<ImageInfo> {
    return await uploadImage(
      api,
      { name, casedName, pulledId, format: "oci", config: ImageConfig.create(), project: options.project },
      await tarOfFolder(layout),
      options.signal,
    );
  }
  const present = options.force ? undefined : await presentFor(api, casedName, options.project);
  // Images can be too large for /tmp, which is often in memory.
  await using work = await mkdtempDisposable(`${process.env["TMPDIR"] ?? "/var/tmp"}/godwit-pull-`);
  const notices: string[] = [];
  if (present !== undefined && present.stored.size > 0) {
    const config = await configInRegistry(reference, options);
    if (present.former?.pulledId === digestOf(config))
      return {
        ...present.former,
        notices: ["the image has not changed, so it was not downloaded; --force does that"],
      };
    const rest = await fetchWithout(present.stored, { config, reference }, work.path, options);
    try {
      if (rest !== undefined) return await send(rest);
    } catch (error) {
      if (!lacksLayers(error)) throw error;
      notices.push(
        `downloaded all layers, because those in the cluster did not complete the image: ${error.details}`,
      );
    }
  }
  const image = await send(await fetchWhole(reference, work.path, options));
  return { ...image, notices: [...notices, ...image.notices] };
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
export const isOnLoopback = (reference: string): boolean =>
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
 * @param options.onPull Called before each pull.
 */
export async function pullMissingImages(
  api: ApiClient,
  names: readonly string[],
  options: {
    readonly project: string | undefined;
    /** Pulls the images even if the cluster has them. */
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

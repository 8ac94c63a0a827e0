/** Has skopeo fetch images from registries, on the machine where the command runs, and imports them. */

import { mkdtempDisposable } from "node:fs/promises";
import {
  imageCalled,
  isImageName,
  isImageOfContainer,
  shortestImageName,
  withCaseOnlyInTag,
} from "../../proto/contract/image-name.ts";
import { DEFAULT_PROJECT, projectsWith } from "../../proto/contract/rights.ts";
import type { ImageInfo } from "../../proto/gen/godwit/v1/api.ts";
import { ImageConfig } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { tarOfFolder } from "../local/folder-tar.ts";
import { uploadImage } from "../local/upload.ts";
import type { ApiClient } from "../client/api-client.ts";
import { GRPC, isCallFailure } from "../client/call-failure.ts";
import { type Fetched, type FetchOptions, fetchWhole, fetchWithout } from "./fetch-image.ts";
import { onlyOf, placeOfPull, type PullWish, usableImages } from "./pull-place.ts";

interface PullOptions extends FetchOptions, PullWish {
  /** The image gets this name in the cluster, by default the reference. */
  readonly name?: string | undefined;
  /** Downloads the image even if the cluster has it as it is. */
  readonly force?: boolean;
}

/** An import into the project may leave out the layers of these images. */
const lenders = (images: readonly ImageInfo[], project: string | undefined): ImageInfo[] =>
  images.filter((one) => [undefined, project].includes(one.project));

/** Returns the diff ids of the layers that an import into the project may leave out. */
export const storedLayers = (images: readonly ImageInfo[], project: string | undefined): Set<string> =>
  new Set(lenders(images, project).flatMap(({ diffIds }) => diffIds));

/** An import fails with one of these codes if the cluster lacks a layer that was left out. */
const OUTDATED: readonly number[] = [GRPC.notFound, GRPC.invalidArgument, GRPC.dataLoss];
export const lacksLayers = (error: unknown): error is { readonly details: string } =>
  isCallFailure(error) && OUTDATED.includes(error.code);

export async function pullImage(api: ApiClient, reference: string, options: PullOptions): Promise<ImageInfo> {
  const [{ images }, { grants }] = await Promise.all([api.call("listImages", {}), api.call("whoAmI", {})]);
  const wanted = options.name ?? withCaseOnlyInTag(reference);
  const { former, project, storedName, ...place } = placeOfPull(images, grants, wanted, options);
  const notices = [...place.notices];
  async function send({ layout, ...pulled }: Fetched): Promise<ImageInfo> {
    const names = {
      name: options.name === undefined ? storedName.toLowerCase() : storedName,
      casedName: storedName,
    };
    const header = { ...names, ...pulled, format: "oci", config: ImageConfig.create(), project };
    const image = await uploadImage(api, header, await tarOfFolder(layout), options.signal);
    return { ...image, notices: [...notices, ...image.notices] };
  }
  // Images can be too large for /tmp, which is often in memory.
  await using work = await mkdtempDisposable(`${process.env["TMPDIR"] ?? "/var/tmp"}/godwit-pull-`);
  const stored = new Set(lenders(images, project).flatMap((one) => one.pulledLayers?.digests ?? []));
  const rest =
    options.force || stored.size === 0
      ? undefined
      : await fetchWithout(stored, reference, work.path, options);
  if (rest !== undefined) {
    if (former?.pulledLayers !== undefined && former.pulledId === rest.pulledId)
      return {
        ...former,
        notices: [...notices, "the image has not changed, so it was not downloaded; --force does that"],
      };
    try {
      return await send(rest);
    } catch (error) {
      if (!lacksLayers(error) || !rest.pulledLayers?.digests.some((digest) => stored.has(digest)))
        throw error;
      notices.push(
        `downloaded all layers, because those in the cluster did not complete the image: ${error.details}`,
      );
    }
  }
  return await send(await fetchWhole(reference, work.path, options));
}

/**
 * Returns the names for which the cluster has no image that the caller may run, under any spelling.
 * @param project The project that is to run the images. Without one, it is the caller's only project, or the default.
 */
export async function missingImages(
  api: ApiClient,
  names: readonly string[],
  project: string | undefined,
): Promise<string[]> {
  if (names.length === 0) return [];
  const { images } = await api.call("listImages", {});
  const shared = images.filter((one) => one.project === undefined);
  const absent = [...new Set(names)].filter((name) => imageCalled(shared, name, []) === undefined);
  if (absent.length === 0) return [];
  const { grants } = await api.call("whoAmI", {});
  const own = project || onlyOf(projectsWith(grants, "run")) || DEFAULT_PROJECT;
  const usable = usableImages(images, grants, own);
  return absent.filter((name) => imageCalled(usable, name, [own]) === undefined);
}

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
 * Pulls the images that the cluster lacks for the project, and returns them.
 * Names that `mayPull` refuses are left to the call that needs them.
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
  const { project } = options;
  // The cluster would refuse the import anyway, but only after the whole download.
  if (!projectsWith(grants, "run").some((one) => one === "" || one === (project || one))) return [];
  const pulled: ImageInfo[] = [];
  for (const [name = ""] of Map.groupBy(missing, shortestImageName).values()) {
    options.onPull(name);
    try {
      pulled.push(await pullImage(api, name, { ...options, isImplied: true, insecure: isOnLoopback(name) }));
    } catch (cause) {
      if (!(cause instanceof GodwitError) || cause.code !== "not-found") throw cause;
      throw new GodwitError(cause.code, `there is no image ${name}: ${messageOf(cause)}`, { cause });
    }
  }
  return pulled;
}

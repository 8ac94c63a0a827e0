/** Has skopeo fetch images from registries, on the machine where the command runs, and imports them. */

import { createHash } from "node:crypto";
import { mkdir, mkdtempDisposable, readFile, rename, rm, writeFile } from "node:fs/promises";
import {
  imageCalled,
  isImageName,
  isImageOfContainer,
  shortestImageName,
  withoutTagIfPinned,
} from "../../proto/contract/image-name.ts";
import { DEFAULT_PROJECT, hasRight, projectsWith } from "../../proto/contract/rights.ts";
import type { ImageInfo, ImportImageHeader } from "../../proto/gen/godwit/v1/api.ts";
import { ImageConfig } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { tarOfFolder } from "../cli/folder-tar.ts";
import { runLocally } from "../cli/local-command.ts";
import { isWatched } from "../cli/session.ts";
import { upload } from "../cli/upload.ts";
import type { ApiClient } from "../client/api-client.ts";

interface PullOptions {
  /** The image gets this name in the cluster, by default the reference. */
  readonly name?: string | undefined;
  readonly project?: string | undefined;
  readonly insecure: boolean;
  readonly signal: AbortSignal;
}

/**
 * Turns a folder of skopeo's transport `dir` into an OCI layout. skopeo's own conversion writes the image's
 * configuration anew, and drops the keys that only Docker has, such as Healthcheck.
 */
async function makeLayout(fetched: string, manifest: Buffer, layout: string): Promise<void> {
  const hash = createHash("sha256").update(manifest).digest("hex");
  await rename(`${fetched}/manifest.json`, `${fetched}/${hash}`);
  await rm(`${fetched}/version`);
  await mkdir(`${layout}/blobs`, { recursive: true });
  await rename(fetched, `${layout}/blobs/sha256`);
  const manifests = [{ digest: `sha256:${hash}`, size: manifest.length }];
  await writeFile(`${layout}/index.json`, JSON.stringify({ schemaVersion: 2, manifests }));
  await writeFile(`${layout}/oci-layout`, JSON.stringify({ imageLayoutVersion: "1.0.0" }));
}

/** Returns the path of an OCI layout in the folder. */
async function fetchImage(reference: string, folder: string, options: PullOptions): Promise<string> {
  const [fetched, layout] = [`${folder}/fetched`, `${folder}/layout`];
  const skopeo = [
    ...["skopeo", "--override-os=linux", "--override-arch=amd64"],
    ...["copy", "--remove-signatures", "--retry-times=2"],
    ...(options.insecure ? ["--src-tls-verify=false"] : []),
    ...(isWatched() ? [] : ["--quiet"]),
  ];
  const copy = async (from: string, to: string, failure: string): Promise<void> => {
    const { signal } = options;
    signal.throwIfAborted();
    const code = await runLocally([...skopeo, from, to], { env: process.env, signal, stdout: 2 });
    if (code !== 0) throw new GodwitError("not-found", failure);
  };
  await copy(
    `docker://${withoutTagIfPinned(reference)}`,
    `dir:${fetched}`,
    `could not pull ${reference}; a private registry needs 'skopeo login' first`,
  );
  const manifest = await readFile(`${fetched}/manifest.json`);
  // Images with Docker's first schema have no file with their configuration, so skopeo has to make one.
  if ((JSON.parse(manifest.toString()) as { schemaVersion: number }).schemaVersion === 1)
    await copy(`dir:${fetched}`, `oci:${layout}`, `could not convert ${reference} from Docker's schema 1`);
  else await makeLayout(fetched, manifest, layout);
  return layout;
}

export async function pullImage(api: ApiClient, reference: string, options: PullOptions): Promise<ImageInfo> {
  // Images can be too large for /tmp, which is often in memory.
  await using work = await mkdtempDisposable(`${process.env["TMPDIR"] ?? "/var/tmp"}/godwit-pull-`);
  const { chunks, totalBytes } = await tarOfFolder(await fetchImage(reference, work.path, options));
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
    { name, format: "oci", config: ImageConfig.create(), project: options.project },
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
      if (!(cause instanceof GodwitError)) throw cause;
      throw new GodwitError(cause.code, `there is no image ${name}: ${messageOf(cause)}`, { cause });
    }
  }
  return pulled;
}

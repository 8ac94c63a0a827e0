/** Carries images between the cluster and a builder, as archives of `docker save`. */

import { mkdtemp, mkdtempDisposable, readFile, rm, writeFile } from "node:fs/promises";
import { addAbortSignal } from "node:stream";
import { type ImageInfo, ImportImageHeader } from "../../../proto/gen/godwit/v1/api.ts";
import type { ExportImageResponse } from "../../../proto/gen/godwit/v1/commit.ts";
import { tarOfFolder } from "../../local/folder-tar.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { uploadImage } from "../../local/upload.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { diffIdsIn } from "../fetch-image.ts";
import type { Progress } from "../plan.ts";
import { lacksLayers, storedLayers } from "../pull.ts";
import type { Builder } from "./builder.ts";
import { hashOf } from "./inputs.ts";
import { runProgram } from "./program.ts";

export interface Workshop extends Progress {
  readonly api: ApiClient;
  readonly builder: Builder;
  /** This folder is removed after the builds. */
  readonly work: string;
}

const MANIFEST = "manifest.json";

async function manifestIn(folder: string) {
  const [manifest] = JSON.parse(await readFile(`${folder}/${MANIFEST}`, "utf8")) as [
    { Config: string; Layers: string[] },
  ];
  return manifest;
}

async function unpack(archive: string, folder: string, signal: AbortSignal): Promise<void> {
  await runProgram(["tar", "-xf", archive, "-C", folder], { signal });
  await rm(archive);
}

/** Loads a cluster's image into the builder, unless an earlier build has done so. Returns the image's tag in the builder. */
export async function lendImage(
  { api, builder, onStep, signal, work }: Workshop,
  image: ImageInfo,
): Promise<string> {
  const readable = image.name
    .toLowerCase()
    .match(/[a-z0-9]+/g)
    ?.join("-")
    .slice(-60)
    .replace(/^-/, "");
  const tag = `localhost/godwit/${readable}:${hashOf(image.digest, image.importedAtMs).slice(0, 24)}`;
  if (await builder.has(tag)) return tag;
  onStep?.(`fetching ${image.name} from the cluster: ${formatBytes(image.sizeBytes)}`);
  await using folder = await mkdtempDisposable(`${work}/base-`);
  const archive = `${folder.path}/image.tar`;
  await api.findLeader();
  async function* exported(): AsyncGenerator<Buffer> {
    const call = api.stub.exportImage({ name: image.name, exact: true });
    try {
      for await (const { data } of addAbortSignal(signal, call) as AsyncIterable<ExportImageResponse>)
        yield data;
    } finally {
      call.on("error", () => undefined).cancel();
    }
  }
  await writeFile(archive, exported());
  await unpack(archive, folder.path, signal);
  // The image gets another tag, because its own name could replace an image in the user's Docker.
  const { Config, Layers } = await manifestIn(folder.path);
  await writeFile(`${folder.path}/${MANIFEST}`, JSON.stringify([{ Config, Layers, RepoTags: [tag] }]));
  await writeFile(archive, (await tarOfFolder(folder.path, [MANIFEST, Config, ...Layers])).chunks, {
    signal,
  });
  await builder.load(archive);
  return tag;
}

/** Returns a folder with the unpacked archive of the builder's image. */
export async function saveImage({ builder, signal, work }: Workshop, tag: string): Promise<string> {
  const folder = await mkdtemp(`${work}/image-`);
  await builder.save(tag, `${folder}.tar`);
  await unpack(`${folder}.tar`, folder, signal);
  return folder;
}

/** Imports what `saveImage` has made, without the layers that the cluster has. */
export async function importSaved(
  { api, onStep, signal }: Workshop,
  folder: string,
  about: Pick<ImportImageHeader, "build" | "name" | "project">,
): Promise<ImageInfo> {
  const { Config, Layers } = await manifestIn(folder);
  const header = ImportImageHeader.create({
    ...about,
    name: about.name.toLowerCase(),
    casedName: about.name,
    format: "docker-archive",
  });
  async function send(layers: readonly string[]): Promise<ImageInfo> {
    const source = await tarOfFolder(folder, [MANIFEST, Config, ...layers]);
    onStep?.(
      `uploading ${about.name}: ${layers.length} of ${Layers.length} layers, ${formatBytes(source.totalBytes)}`,
    );
    return await uploadImage(api, header, source, signal);
  }
  const stored = storedLayers((await api.call("listImages", {})).images, about.project);
  const diffIds = diffIdsIn(await readFile(`${folder}/${Config}`));
  const fresh = Layers.filter((_, at) => !stored.has(diffIds[at] ?? ""));
  try {
    return await send(fresh);
  } catch (error) {
    if (fresh.length === Layers.length || !lacksLayers(error)) throw error;
    onStep?.(`the layers in the cluster did not complete the image: ${error.details}`);
    return await send(Layers);
  }
}

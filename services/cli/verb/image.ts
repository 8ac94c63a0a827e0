/** `image import`, `image pull`, `image build` and `image rm`. */

import { createReadStream } from "node:fs";
import { readdir } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { imageCalled, isBuildableName } from "../../../proto/contract/image-name.ts";
import type { ImageInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Build } from "../../application/model.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { lookUpAll } from "../several-names.ts";
import { imageRow } from "../shape/image.ts";
import { remark, say } from "../../local/say.ts";
import { openFile, type Source, uploadImage } from "../../local/upload.ts";
import { connectApi } from "../../local/connect.ts";

/** A folder with one of these is taken for a root file system; "rootfs" is where Incus images have theirs. */
const ROOT_FOLDERS = ["bin", "etc", "usr", "rootfs"];
const SQUASHFS_MAGIC = "hsqs";

export interface ImportOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly format: string;
  readonly config: ImageConfig;
  readonly project?: string | undefined;
}

export async function importImage(name: string, path: string, options: ImportOptions): Promise<void> {
  const source = await openSource(path);
  using api = await connectApi(options.api);
  const header = { name, format: options.format, config: options.config, project: options.project };
  reportImport(await uploadImage(api, header, source), options.output);
}

export async function pull(
  reference: string,
  options: Pick<ImportOptions, "api" | "output" | "project"> & {
    name?: string;
    insecure: boolean;
    force?: boolean;
    shared?: boolean;
  },
): Promise<void> {
  const { pullImage } = await import("../../application/pull.ts");
  using api = await connectApi(options.api);
  const image = await waitInterruptibly(
    () => "nothing was imported",
    (signal) => pullImage(api, reference, { ...options, signal }),
  );
  reportImport(image, options.output);
}

/** @param given The build, with paths relative to the working directory. */
export async function buildImage(
  name: string,
  given: Build,
  options: Pick<ImportOptions, "api" | "output" | "project"> & { readonly cache: boolean },
): Promise<void> {
  if (!isBuildableName(name))
    throw new ExitWith(
      EXIT.usage,
      `invalid image name ${JSON.stringify(name)}; use "godwit image build NAME FOLDER" with a name such as web:2`,
    );
  const { buildImages } = await import("../../application/build/build-images.ts");
  const { located } = await import("../../application/native/build.ts");
  const { destinationOf } = await import("../../application/pull-place.ts");
  using api = await connectApi(options.api);
  const { project } = destinationOf((await api.call("whoAmI", {})).grants, name, options.project);
  const storedName = project === undefined || name.startsWith(`${project}/`) ? name : `${project}/${name}`;
  const target = { name, storedName, project, build: located(given, ".", process.env) };
  const images = await waitInterruptibly(
    () => "nothing was imported",
    (signal) => buildImages(api, [target], { signal, onStep: remark, noCache: !options.cache }),
  );
  for (const image of images) reportImport(image, options.output);
}

function reportImport(image: ImageInfo, output: OutputFormat): void {
  for (const notice of image.notices) remark(`notice: ${notice}`);
  if (output === "json") printJson(imageRow(image));
  else
    say(
      `${image.name} imported: ${image.digest.slice(0, 19)}, ${formatBytes(image.sizeBytes)} in ${image.layers} layer${image.layers === 1 ? "" : "s"}`,
    );
}

async function openSource(path: string): Promise<Source> {
  const file = await openFile(path);
  if (file !== undefined) {
    if (file.totalBytes === 0 || (await text(createReadStream(path, { end: 3 }))) !== SQUASHFS_MAGIC)
      return file;
    const { tarOfSquashfs } = await import("../../local/local-tar.ts");
    return { chunks: tarOfSquashfs(path), totalBytes: 0 };
  }
  const names = await readdir(path);
  if (!names.includes("oci-layout")) {
    // Refuse a folder that was named by mistake, which could be the whole of /home, or /proc.
    if (!names.some((name) => ROOT_FOLDERS.includes(name)))
      throw new GodwitError(
        "invalid",
        `${path} contains neither an image (oci-layout) nor a root file system (${ROOT_FOLDERS.join(", ")}); if it is one without those folders, import it as a tar archive`,
      );
    const { tarOfRoot } = await import("../../local/local-tar.ts");
    return { chunks: tarOfRoot(path), totalBytes: 0 };
  }
  const { tarOfFolder } = await import("../../local/folder-tar.ts");
  return tarOfFolder(path);
}

export async function removeImages(
  names: readonly string[],
  options: { readonly api?: string },
): Promise<void> {
  using api = await connectApi(options.api);
  const images = names.length < 2 ? [] : (await api.call("listImages", {})).images;
  const projects = images.flatMap(({ project }) => project ?? []);
  const spelled = (given: string): string => {
    const image = imageCalled(images, given, []);
    if (image !== undefined) return image.name;
    // Only the API knows which projects are the caller's own.
    const own = imageCalled(images, given, projects);
    return own?.name.replace(`${own.project}/`, "") ?? given;
  };
  const found = await lookUpAll(names.map(spelled), {
    kind: "image",
    hint: "'godwit image ls' lists them",
    list: async () => images.map(({ digest: id, name }) => ({ id, name })),
    label: ({ name }) => name,
  });
  for (const name of found) {
    const { notice } = await api.call("removeImage", { name });
    say(`${name} removed`);
    if (notice !== undefined) remark(`notice: ${notice}`);
  }
}

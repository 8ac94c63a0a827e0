/** Builds images on the machine where the command runs, and imports them when all have succeeded. */

import { mkdtemp, mkdtempDisposable, readFile, symlink, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { cycleFrom } from "../../../proto/contract/order.ts";
import { hasRight } from "../../../proto/contract/rights.ts";
import type { ImageInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { isCallFailure } from "../../client/call-failure.ts";
import type { Build } from "../model.ts";
import type { Progress } from "../plan.ts";
import { usableImages } from "../pull-place.ts";
import { mayPull } from "../pull.ts";
import { baseCalled, siblingCalled, type Target, versionOf, withRegistry } from "./bases.ts";
import { findBuilder } from "./builder.ts";
import type { Dockerfile } from "./dockerfile.ts";
import { hashOf, readDockerfile, readInputs } from "./inputs.ts";
import { importSaved, lendImage, saveImage, type Workshop } from "./transfer.ts";

interface BuildOptions extends Progress {
  /** Every step runs again, and bases from registries are fetched again. */
  readonly noCache?: boolean | undefined;
  /** This runs when all images are built. If it throws, none is imported. */
  readonly beforeImport?: () => Promise<void>;
}

interface Task extends Target {
  readonly dockerfile: Dockerfile;
}

interface Built extends Task {
  readonly tag: string;
  readonly inputs: string;
  readonly folder: string;
}

/** Sorts the builds so that each comes after its base images. */
function inOrder(tasks: readonly Task[]): Task[] {
  const basesOf = (task: Task): Task[] =>
    [...task.dockerfile.images].flatMap((name) => siblingCalled(tasks, name, task) ?? []);
  const cycle = cycleFrom(tasks, basesOf);
  if (cycle !== undefined)
    throw new GodwitError(
      "invalid",
      `these images are built on each other: ${cycle.map(({ name }) => name).join(" → ")}`,
    );
  const ordered = new Set<Task>();
  const add = (task: Task): void => {
    if (!ordered.has(task)) basesOf(task).forEach(add);
    ordered.add(task);
  };
  tasks.forEach(add);
  return [...ordered];
}

/** Secret values are never passed as arguments, because other users of the machine could see those. */
async function secretsOf(build: Build, folder: string) {
  const [flags, secrets]: [string[], string[]] = [[], []];
  const environment: Record<string, string> = {};
  for (const [at, { env, file, id, value }] of build.secrets.entries()) {
    const name = `GODWIT_BUILD_SECRET_${at}`;
    if (!/^[^\s,="]+$/.test(id))
      throw new GodwitError("invalid", `invalid id of a secret: ${JSON.stringify(id)}`);
    if (file !== undefined) {
      secrets.push(await readFile(file, "utf8"));
      // The flag cannot hold a path with a comma.
      await symlink(file, `${folder}/${name}`);
    } else if (value === undefined)
      throw new GodwitError("invalid", `the variable ${env} of the secret ${id} is not set`);
    else secrets.push((environment[name] = value));
    flags.push(`--secret=id=${id},${file === undefined ? "env=" : `src=${folder}/`}${name}`);
  }
  return { flags, secrets, environment };
}

/** Gives the builder each image that the task needs, and tells the Dockerfile of their ONBUILD. Returns their tags. */
async function provideImages(
  workshop: Workshop & BuildOptions,
  task: Task,
  images: readonly ImageInfo[],
  earlier: readonly Built[],
): Promise<Map<string, string>> {
  const [{ builder, noCache = false, onStep }, { dockerfile }] = [workshop, task];
  async function pulled(name: string): Promise<string> {
    if (!mayPull(name))
      throw new GodwitError(
        "not-found",
        `there is no image ${name}: "godwit image pull" or "godwit image import" adds it`,
      );
    const tag = withRegistry(name);
    if (noCache || !(await builder.has(tag))) await builder.pull(tag, (line) => onStep?.(`  ${line}`));
    return tag;
  }
  const tags = new Map<string, string>();
  // The loop also visits the images that `inherit` adds.
  for (const name of dockerfile.images) {
    const [sibling, base] = [siblingCalled(earlier, name, task), baseCalled(images, name, task)];
    const tag = sibling?.tag ?? (await (base ? lendImage(workshop, base) : pulled(name)));
    tags.set(name, tag);
    dockerfile.inherit(name, await builder.triggersOf(tag));
  }
  for (const name of dockerfile.inheritedImages) {
    if (siblingCalled(earlier, name, task) ?? baseCalled(images, name, task))
      throw new GodwitError(
        "invalid",
        `the ONBUILD of its base would get ${name} from a registry, not from the cluster: let it name a stage`,
      );
    await pulled(name);
  }
  return tags;
}

async function buildOne(
  workshop: Workshop & BuildOptions,
  task: Task,
  images: readonly ImageInfo[],
  earlier: readonly Built[],
): Promise<Built> {
  const [{ builder, noCache = false, onStep, signal }, { build, dockerfile }] = [workshop, task];
  onStep?.(`building ${task.name} with ${builder.name}`);
  await using folder = await mkdtempDisposable(`${workshop.work}/inputs-`);
  const { flags, ...secrets } = await secretsOf(build, folder.path);
  const tags = await provideImages(workshop, task, images, earlier);
  if (dockerfile.hasHeredocs && !builder.knowsHeredocs)
    throw new GodwitError("invalid", "its here-documents need Docker, or buildah 1.33 or later");
  // The folder needs a new name: in a known one, BuildKit treats a file with the same size and mtime as unchanged.
  const context = await mkdtemp(`${folder.path}/context-`);
  const { digest, hashBelow } = await readInputs(build, dockerfile, { copyTo: context, signal });
  const tag = `localhost/godwit/build:${hashOf(task.storedName, digest, [...tags]).slice(0, 24)}`;
  const stampOf = (binds: (string | undefined)[]): string =>
    hashOf(binds.map((source) => (source === undefined ? tag : hashBelow(source))));
  const file = `${folder.path}/Dockerfile`;
  await writeFile(
    file,
    dockerfile.rewritten((name) => tags.get(name) ?? name, builder.watchesMounts ? undefined : stampOf),
  );
  await writeFile(
    `${file}.dockerignore`,
    "# These rules replace those of the context, which have been applied.\n",
  );
  await builder.build(
    [
      ...["--platform=linux/amd64", `--file=${file}`, `--tag=${tag}`, ...flags],
      ...Object.entries(build.args).map(([name, value]) => `--build-arg=${name}=${value}`),
      ...(build.target ? [`--target=${build.target}`] : []),
      ...(noCache ? ["--no-cache"] : []),
      context,
    ],
    {
      ...secrets,
      network: build.network,
      hasHiddenInputs: dockerfile.hasHiddenInputs,
      onLine: (line) => onStep?.(`  ${line}`),
    },
  );
  return { ...task, tag, inputs: digest, folder: await saveImage(workshop, tag) };
}

/** Returns the imported images. Nothing in the cluster changes unless all builds succeed. */
export async function buildImages(
  api: ApiClient,
  targets: readonly Target[],
  options: BuildOptions,
): Promise<ImageInfo[]> {
  const tasks = inOrder(targets.map((target) => ({ ...target, dockerfile: readDockerfile(target.build) })));
  const [listed, caller] = await Promise.all([api.call("listImages", {}), api.call("whoAmI", {})]);
  const images = usableImages(listed.images, caller.grants);
  // The cluster would refuse the import anyway, but only after the whole build.
  for (const { project } of targets)
    if (!hasRight(caller.grants, "run", project))
      throw new GodwitError("denied", `${caller.name} lacks the right "run" in the project ${project}`);
  // Images can be too large for /tmp, which is often in memory.
  await using work = await mkdtempDisposable(resolve(process.env["TMPDIR"] || "/var/tmp", "godwit-build-"));
  await using builder = await findBuilder(work.path, options.signal);
  const workshop = { ...options, api, builder, work: work.path };
  const built: Built[] = [];
  for (const task of tasks)
    try {
      built.push(await buildOne(workshop, task, images, built));
    } catch (cause) {
      if (isCallFailure(cause)) throw cause;
      throw new GodwitError(
        "refused",
        `could not build ${task.name}: ${messageOf(cause)}; nothing was changed`,
        { cause },
      );
    }
  await options.beforeImport?.();
  const imported: (Built & { readonly image: ImageInfo })[] = [];
  for (const one of built) {
    const bases = [...one.dockerfile.images].flatMap((name) => {
      const base = siblingCalled(imported, name, one)?.image ?? baseCalled(images, name, one);
      return base === undefined ? [] : { name, version: versionOf(base) };
    });
    const about = { name: one.storedName, project: one.project, build: { inputs: one.inputs, bases } };
    const image = await importSaved(workshop, one.folder, about);
    if (image.build === undefined)
      image.notices.push(
        "until all schedulers are upgraded, the cluster does not record what an image was built from",
      );
    imported.push({ ...one, image });
  }
  return imported.map(({ image }) => image);
}

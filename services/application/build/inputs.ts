/**
 * Reads what goes into a build, and makes a digest of it that is the same on every machine. The builder gets a copy of
 * exactly these files, so an image never depends on a file that its digest leaves out.
 */

import { createHash, hash } from "node:crypto";
import { constants, createReadStream, type Stats } from "node:fs";
import { chmod, copyFile, lstat, lutimes, mkdir, readdir, readlink, stat, symlink } from "node:fs/promises";
import { join, resolve } from "node:path";
import { GodwitError } from "../../../shared/error.ts";
import { localFiles, readTextFile, shownPath } from "../compose/files.ts";
import type { Build } from "../model.ts";
import { Dockerfile } from "./dockerfile.ts";
import { IgnoreRules, Pattern } from "./patterns.ts";

const textAt = (path: string): string | undefined => readTextFile(localFiles(undefined), path)?.text;
const dockerfilePath = ({ context, dockerfile }: Build): string =>
  resolve(context, dockerfile || "Dockerfile");

/** @throws GodwitError with the code "not-found" if this machine lacks the file. */
export function readDockerfile(build: Build): Dockerfile {
  const text = build.dockerfileInline ?? textAt(dockerfilePath(build));
  if (text !== undefined) return new Dockerfile(text, build);
  throw new GodwitError("not-found", `${shownPath(dockerfilePath(build))} does not exist`);
}

/**
 * Docker and buildah look for different files, and a path is left out if either would leave it out. So an image does not
 * depend on the builder, and nothing that somebody has listed gets into it.
 */
function ignoreRulesOf(build: Build): IgnoreRules[] {
  const ofDockerfile = (kind: string) =>
    build.dockerfileInline === undefined ? textAt(`${dockerfilePath(build)}.${kind}`) : undefined;
  const own = ofDockerfile("dockerignore");
  return [
    own ?? textAt(`${build.context}/.dockerignore`),
    ofDockerfile("containerignore") ?? own ?? textAt(`${build.context}/.containerignore`),
  ].map((text = "") => new IgnoreRules(text));
}

interface Entry {
  readonly path: string;
  readonly stats: Stats;
}

/** Lists each folder before what is in it. The files of secrets are left out, so that `COPY . .` misses them. */
async function entriesOf(build: Build, sources: readonly string[], signal?: AbortSignal): Promise<Entry[]> {
  const { context } = build;
  const rules = ignoreRulesOf(build);
  const secrets = await Promise.all(build.secrets.map(({ file = "" }) => stat(file).catch(() => undefined)));
  const patterns = sources.map((source) => new Pattern(source));
  const entries: Entry[] = [];
  async function walk(folder: string): Promise<void> {
    for (const name of (await readdir(join(context, folder))).sort()) {
      signal?.throwIfAborted();
      const path = join(folder, name);
      if (!patterns.some((one) => one.covers(path) || one.passes(path))) continue;
      const ignoring = rules.filter((one) => one.ignores(path));
      if (ignoring.some((one) => !one.mayExceptBelow(path))) continue;
      const stats = await lstat(join(context, path));
      if (!stats.isFile() && !stats.isDirectory() && !stats.isSymbolicLink()) continue;
      if (secrets.some((one) => one?.ino === stats.ino && one.dev === stats.dev)) continue;
      const count = entries.push({ path, stats });
      if (stats.isDirectory()) await walk(path);
      if (ignoring.length > 0 && entries.length === count) entries.pop();
    }
  }
  await walk("");
  return followsLink(entries, patterns) ? await entriesOf(build, ["."], signal) : entries;
}

/** A symbolic link in the path of a source may point anywhere in the context. */
const followsLink = (entries: readonly Entry[], patterns: readonly Pattern[]): boolean =>
  entries.some(({ path, stats }) => stats.isSymbolicLink() && patterns.some((one) => one.passes(path)));

async function copy(
  entries: readonly Entry[],
  from: string,
  to: string,
  signal?: AbortSignal,
): Promise<void> {
  await chmod(to, (await stat(from)).mode | 0o700);
  for (const { path, stats } of entries) {
    signal?.throwIfAborted();
    const [source, target] = [join(from, path), join(to, path)];
    if (stats.isFile()) await copyFile(source, target, constants.COPYFILE_FICLONE);
    else if (stats.isSymbolicLink()) await symlink(await readlink(source), target);
    // The owner must be able to fill a folder, and to empty it again.
    else await mkdir(target).then(() => chmod(target, stats.mode | 0o700));
  }
  for (const { path, stats } of entries) await lutimes(join(to, path), stats.atime, stats.mtime);
}

async function contentOf(root: string, { path, stats }: Entry, signal?: AbortSignal): Promise<string> {
  if (stats.isSymbolicLink()) return `link ${await readlink(join(root, path))}`;
  const sum = createHash("sha256");
  if (stats.isFile())
    for await (const chunk of createReadStream(join(root, path), { signal })) sum.update(chunk as Buffer);
  return `${stats.mode} ${sum.digest("hex")}`;
}

export const hashOf = (...values: unknown[]): string => hash("sha256", JSON.stringify(values));

interface Inputs {
  /** The digest does not cover times, owners, base images or the values of secrets. */
  readonly digest: string;
  readonly hashBelow: (source: string) => string;
}

/** Only a builder can tell whether a base reads the context, so the digest records that for later comparisons. */
const READ_BY_BASE = "onbuild:";

/** Whether a build has the inputs that an earlier one had. */
export async function hasInputs(build: Build, dockerfile: Dockerfile, digest: string): Promise<boolean> {
  const { sources, text } = dockerfile;
  return (
    digest ===
    (await readInputs(build, { sources, text, isReadByBase: digest.startsWith(READ_BY_BASE) })).digest
  );
}

/** @param options.copyTo The files are copied into this folder first, and the digest is that of the copy. */
export async function readInputs(
  build: Build,
  { isReadByBase, sources, text }: Pick<Dockerfile, "isReadByBase" | "sources" | "text">,
  { copyTo, signal }: { readonly copyTo?: string; readonly signal?: AbortSignal } = {},
): Promise<Inputs> {
  const entries = await entriesOf(build, isReadByBase ? ["."] : sources, signal);
  if (copyTo !== undefined) await copy(entries, build.context, copyTo, signal);
  const files: [path: string, content: string][] = [];
  for (const entry of entries)
    files.push([entry.path, await contentOf(copyTo ?? build.context, entry, signal)]);
  const args = Object.entries(build.args).map((pair) => pair.join("="));
  const secrets = build.secrets.map(({ id }) => id);
  return {
    digest: `${isReadByBase ? READ_BY_BASE : ""}sha256:${hashOf(text, build.target ?? "", args.sort(), secrets.sort(), files)}`,
    hashBelow(source) {
      const pattern = new Pattern(source);
      return hashOf(followsLink(entries, [pattern]) ? files : files.filter(([path]) => pattern.covers(path)));
    },
  };
}

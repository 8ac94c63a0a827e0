/**
 * Loads the bundle that deploy/package/bundle.ts makes of the verbs for containers. Finding and reading their 200 modules
 * one by one takes longer than starting a container. The bundle is only a cache: an edited checkout runs from its sources.
 */

import type { main } from "./container-verbs.ts";

// An `import` would also load the lazy exports of these modules, which slows the start.
const { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } =
  process.getBuiltinModule("node:fs");
const { createRequire, getCompileCacheDir } = process.getBuiltinModule("node:module");
const { Script } = process.getBuiltinModule("node:vm");

/** These paths are relative to the top folder of a checkout or a package. */
export const BUNDLE_CODE = "bundle/command.js";
export const BUNDLE_NOTE = "bundle/command.json";

export interface BundleNote {
  /** A hash of the code. */
  readonly digest: string;
  readonly verbs: readonly string[];
  /** The modification time in ms of each source file of the bundle. A package lists none. */
  readonly sources: Readonly<Record<string, number | undefined>>;
}

export const modifiedMs = (path: string): number | undefined =>
  statSync(path, { throwIfNoEntry: false })?.mtimeMs;

/** Returns undefined unless there is a bundle that has this verb and is as new as its sources. */
export function bundleFor(verb: string, top: string): BundleNote | undefined {
  if (!existsSync(`${top}/${BUNDLE_NOTE}`)) return undefined;
  const note = JSON.parse(readFileSync(`${top}/${BUNDLE_NOTE}`, "utf8")) as BundleNote;
  if (!note.verbs.includes(verb)) return undefined;
  return Object.entries(note.sources).every(([path, ms]) => modifiedMs(`${top}/${path}`) === ms)
    ? note
    : undefined;
}

let loaded: typeof main | undefined;

export function bundledMain(verb: string): typeof main | undefined {
  const top = `${import.meta.dirname}/../..`;
  const note = bundleFor(verb, top);
  return note && (loaded ??= load(top, verb, note));
}

/** Keeps a V8 code cache for each verb, written at exit. Node's own compile cache has only the code that runs on loading. */
function load(top: string, verb: string, { digest }: BundleNote): typeof main {
  const [filename, folder] = [`${top}/${BUNDLE_CODE}`, getCompileCacheDir()];
  // Help and failures run little of the verb's code, so they do not write the verb's cache.
  const isHelp = process.argv.includes("--help") || process.argv.includes("-h");
  const cache = folder && `${folder}/godwit-${isHelp ? "help" : verb}`;
  const kept = cache && existsSync(cache) ? readFileSync(cache) : undefined;
  const head = Buffer.from(filename + digest);
  const cachedData = kept?.subarray(0, head.length).equals(head) ? kept.subarray(head.length) : undefined;
  const script = new Script(readFileSync(filename, "latin1"), { filename, cachedData });
  if (cache && script.cachedDataRejected !== false)
    process.once("exit", (code) => {
      if (code === 0) keep(cache, Buffer.concat([head, script.createCachedData()]));
    });
  const exports = {} as { main: typeof main };
  (script.runInThisContext() as (...given: unknown[]) => void)(exports, lazyRequire(), top);
  return exports.main;
}

/** Node takes milliseconds to load each of these, and a usual command calls none of them. */
const RARELY_USED = /^(node:)?(child_process|crypto|dns|fs\/promises|readline|zlib)$/;

/** The bundle requires all modules at its top. The rarely used ones are loaded only when it reads one of their exports. */
function lazyRequire(): (name: string) => unknown {
  const require = createRequire(import.meta.url);
  const lazily = (name: string): unknown =>
    RARELY_USED.test(name)
      ? new Proxy({}, { get: (_, key) => Reflect.get(require(name), key) })
      : require(name);
  return Object.assign(lazily, { resolve: require.resolve });
}

/** Writes atomically: V8 does not validate cached code, so a power cut must not leave half a file. */
function keep(path: string, bytes: Buffer): void {
  const draft = `${path}.${process.pid}`;
  try {
    writeFileSync(draft, bytes, { flag: "wx", mode: 0o600, flush: true });
    renameSync(draft, path);
  } catch {
    // On a full or read-only disk, the next command compiles again.
    if (existsSync(draft)) rmSync(draft);
  }
}

/** `node bundle.ts [FOLDER]` makes the bundle that services/cli/bundled.ts loads, for this checkout or a package's top folder. */

import { hash } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { dirname, join, relative } from "node:path";

import { build } from "rolldown";

import {
  BUNDLE_CODE,
  BUNDLE_NOTE,
  type BundleNote,
  bundleFor,
  modifiedMs,
} from "../../services/cli/bundled.ts";
import { CONTAINER_VERBS } from "../../services/cli/container-verbs.ts";
import { programOf } from "../../services/cli/parse.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";
import { REPOSITORY } from "./contents.ts";

/** Bundled modules keep the `import.meta` of their source files, because they find other files relative to it. */
const META = `const { pathToFileURL: urlOfPath } = require("node:url");
const metaOfSource = (path) => ({
  url: urlOfPath(topFolder + "/" + path).href,
  resolve: (name) => urlOfPath(require.resolve(name)).href,
});`;

async function bundleCommand(top: string): Promise<void> {
  const sources: Record<string, number | undefined> = {};
  const note = (path: string): void => void (sources[relative(REPOSITORY, path)] = modifiedMs(path));
  [import.meta.filename, join(REPOSITORY, "package-lock.json")].forEach(note);
  const filter = { id: /\.ts$/ };
  const withMeta = (code: string, path: string): string =>
    code.replaceAll(/import\.meta(?:\.(\w+))?/g, (whole, name) => {
      if (name !== "url" && name !== "resolve") throw new Error(`${path}: the bundle has no ${whole}`);
      return `metaOfSource(${JSON.stringify(relative(REPOSITORY, path))}).${name}`;
    });
  const { output } = await build({
    cwd: REPOSITORY,
    input: "services/cli/container-verbs.ts",
    platform: "node",
    // grpc-js loads this only for services that the command does not use.
    external: ["@grpc/proto-loader"],
    plugins: [{ name: "sources", load: { filter, handler: note }, transform: { filter, handler: withMeta } }],
    write: false,
    output: {
      format: "cjs",
      strict: true,
      codeSplitting: false,
      intro: META,
      dynamicImportInCjs: false,
      comments: { legal: true, annotation: false, jsdoc: false },
    },
  });
  const verbs = programOf(CONTAINER_VERBS).commands.flatMap((verb) => [verb.name(), ...verb.aliases()]);
  // ASCII loads much faster than other text.
  const code = `(function (exports, require, topFolder) {${output[0].code}\n})`.replaceAll(
    /[\u0080-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  const written: BundleNote = {
    digest: hash("sha256", code),
    verbs,
    sources: top === REPOSITORY ? sources : {},
  };
  mkdirSync(dirname(join(top, BUNDLE_CODE)), { recursive: true });
  rmSync(join(top, BUNDLE_NOTE), { force: true });
  replaceFileSync(join(top, BUNDLE_CODE), code, "synced", { mode: 0o644 });
  replaceFileSync(join(top, BUNDLE_NOTE), JSON.stringify(written), "synced", { mode: 0o644 });
}

const [, , top = REPOSITORY] = process.argv;
if (top !== REPOSITORY || bundleFor("run", top) === undefined) await bundleCommand(top);

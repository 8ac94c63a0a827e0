/**
 * Collects the files of the web UI. Browsers get the source with its types removed, and the libraries as npm has
 * installed them, so there is nothing to build. Only what the web UI imports can be fetched.
 */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { extname } from "node:path";
import { gzipSync } from "node:zlib";

export interface Asset {
  readonly type: string;
  readonly plain: Buffer;
  readonly gzipped: Buffer;
  readonly etag: string;
}

const ROOT = new URL("../../", import.meta.url);
const MAIN = new URL("./ui/main.ts", import.meta.url);
const STYLE = new URL("./ui/style.css", import.meta.url);

const LIBRARIES = {
  preact: "preact",
  "preact/hooks": "preact/hooks",
  uplot: "uplot/dist/uPlot.esm.js",
  "@xterm/xterm": "@xterm/xterm/lib/xterm.mjs",
  "@xterm/addon-fit": "@xterm/addon-fit/lib/addon-fit.mjs",
};
const LIBRARY_STYLES = ["uplot/dist/uPlot.min.css", "@xterm/xterm/css/xterm.css"];
const IMPORT_MAP = JSON.stringify({
  imports: Object.fromEntries(Object.keys(LIBRARIES).map((name) => [name, `/lib/${name}`])),
});

const digest = (data: string): string => createHash("sha256").update(data).digest("base64");

/** No script runs but the web UI's own. xterm.js makes style elements. */
export const CONTENT_POLICY = `default-src 'none'; script-src 'self' 'sha256-${digest(IMPORT_MAP)}'; style-src 'self' 'unsafe-inline'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'`;

const pathOf = ({ href }: URL): string => `/app/${href.slice(ROOT.href.length)}`;
const readLibrary = (name: string): string => readFileSync(new URL(import.meta.resolve(name)), "utf8");

const html = (hasProvider: boolean): string => `<!doctype html>
<html lang="en"${hasProvider ? " data-provider" : ""}>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Godwit</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/style.css">
<script type="importmap">${IMPORT_MAP}</script>
<script type="module" src="${pathOf(MAIN)}"></script>
<body><noscript>This page needs JavaScript.</noscript></body>
</html>
`;

export function loadAssets(hasProvider: boolean): ReadonlyMap<string, Asset> {
  const assets = new Map<string, Asset>();
  const add = (path: string, type: string, text: string): void => {
    const plain = Buffer.from(text);
    assets.set(path, {
      type: `text/${type}; charset=utf-8`,
      plain,
      gzipped: gzipSync(plain),
      etag: `W/"${digest(text)}"`,
    });
  };
  const addModule = (url: URL): void => {
    if (assets.has(pathOf(url))) return;
    const source = readFileSync(url, "utf8");
    const text = extname(url.pathname).slice(1) === "ts" ? stripTypeScriptTypes(source) : source;
    add(pathOf(url), "javascript", text);
    for (const [, path = ""] of text.matchAll(/(?:from |import\()"(\.[^"]+)"/g))
      addModule(new URL(path, url));
  };
  addModule(MAIN);
  for (const [name, file] of Object.entries(LIBRARIES)) add(`/lib/${name}`, "javascript", readLibrary(file));
  add("/style.css", "css", [...LIBRARY_STYLES.map(readLibrary), readFileSync(STYLE, "utf8")].join("\n"));
  add("/", "html", html(hasProvider));
  return assets;
}

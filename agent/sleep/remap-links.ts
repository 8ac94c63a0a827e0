/**
 * Keeps the names that CRIU gives to open files whose own names were removed (`link_remap.N`). A restore needs them,
 * but CRIU removes them when its dump ends. A move has copied them by then; a sleeper's files stay in place.
 */

import { existsSync, linkSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";

import { attemptAllSync } from "../../shared/attempt-all.ts";
import { GodwitError } from "../../shared/error.ts";
import { fieldsOf, FILES_MAGIC, imageEntries, REMAP_MAGIC } from "../criu/dump-files/image-entries.ts";
import { setModified } from "../native/files.ts";
import { mountedInside } from "../native/read-inside.ts";

/** Field numbers in CRIU's file_entry, reg_file_entry and remap_file_path_entry. */
const Field = { id: 2, regularFile: 3, name: 6, link: 2, kind: 3 } as const;
const LINKED = 0;

/** Returns the paths of the links in the container. */
function linksIn(imagesDir: string): string[] {
  if (!existsSync(`${imagesDir}/remap-fpath.img`)) return [];
  const read = (name: string, magic: number) =>
    Array.from(imageEntries(readFileSync(`${imagesDir}/${name}`), magic), (entry) => fieldsOf(entry));
  const ids = new Set(
    read("remap-fpath.img", REMAP_MAGIC)
      .filter(({ numbers }) => (numbers.get(Field.kind) ?? LINKED) === LINKED)
      .map(({ numbers }) => numbers.get(Field.link)),
  );
  return read("files.img", FILES_MAGIC).flatMap(({ bytes, numbers }) => {
    const file = ids.has(numbers.get(Field.id)) ? bytes.get(Field.regularFile) : undefined;
    const name = file && fieldsOf(file).bytes.get(Field.name);
    return name === undefined ? [] : Buffer.from(name).toString();
  });
}

/** Disposing removes the links, unless `keep` was called. The container must be frozen until then. */
export class RemapLinks implements Disposable {
  readonly #folders = new DisposableStack();
  readonly #links: { readonly path: string; readonly modifiedNs: bigint }[] = [];

  /** Call this when the dump is complete, and CRIU still waits. */
  hold(initPid: number, imagesDir: string): void {
    for (const link of linksIn(imagesDir)) {
      const folder = this.#folders.use(mountedInside(`/proc/${initPid}/root`, dirname(link)));
      if (folder === undefined)
        throw new GodwitError("internal", `the folder of CRIU's link ${link} is gone`);
      const path = `${folder.path}/${basename(link)}`;
      const modifiedNs = statSync(folder.path, { bigint: true }).mtimeNs;
      linkSync(path, heldAs(path));
      this.#links.push({ path, modifiedNs });
    }
  }

  /** Call this when CRIU has ended. The folders look as they did in the dump, which a verification compares. */
  putBack(): void {
    for (const { path } of this.#links) renameSync(heldAs(path), path);
    for (const { modifiedNs, path } of this.#links.toReversed())
      setModified(Buffer.from(`${dirname(path)}/.`), modifiedNs);
  }

  keep(): void {
    this.#links.length = 0;
    this.#folders.dispose();
  }

  [Symbol.dispose](): void {
    const names = this.#links.flatMap(({ path }) => [path, heldAs(path)]);
    attemptAllSync([...names.map((name) => () => rmSync(name, { force: true })), () => this.keep()]);
  }
}

const heldAs = (path: string): string => `${path}.held`;

/** Sets the ACLs of an image layer that name users and groups. */

import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";

import { orUndefined } from "../../../shared/or-undefined.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { ACL_ATTRIBUTES, MAX_TABLE_BYTES, numbersOf, parseAcl } from "../../../shared/tar/posix-acl.ts";
import { joinPath, splitPath } from "../layer/paths.ts";
import type { TreeWriter } from "../layer/tree-writer.ts";

/**
 * ACLs that name users and groups, as GNU tar writes them. The image's own /etc/passwd and /etc/group define
 * the ids of these names. Both files may come late in the archive, so these ACLs are set when all files are
 * there.
 */
export class NamedAcls {
  readonly #texts = new Map<string, { readonly attribute: string; readonly text: string }[]>();

  /**
   * Notes the ACLs of an entry. Call this for each entry after it was written: a later one with the same path
   * replaces an earlier one.
   */
  note({ name, pax }: TarHeader): void {
    const path = joinPath(splitPath(name));
    this.#texts.delete(path);
    const texts = [...ACL_ATTRIBUTES].flatMap(([key, attribute]) => {
      const text = pax[key];
      return text !== undefined && parseAcl(text).unknown.length > 0 ? [{ attribute, text }] : [];
    });
    if (texts.length > 0) this.#texts.set(path, texts);
  }

  apply(folder: string, writer: TreeWriter): void {
    if (this.#texts.size === 0) return;
    // The writer has checked these folders, so a symbolic link in the place of /etc is not followed.
    const etc = writer.has("etc") ? writer.folder("etc").toString() : `${folder}/etc`;
    const numberOf = numbersOf(readTable(`${etc}/passwd`), readTable(`${etc}/group`));
    for (const [path, texts] of this.#texts)
      for (const { attribute, text } of texts)
        writer.setAttribute(path, attribute, parseAcl(text, numberOf).value);
  }
}

function readTable(path: string): string {
  const descriptor = orUndefined(() =>
    openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK),
  );
  if (descriptor === undefined) return "";
  using opened = new DisposableStack();
  const stats = fstatSync(opened.adopt(descriptor, closeSync));
  if (!stats.isFile()) return "";
  const bytes = Buffer.alloc(Math.min(stats.size, MAX_TABLE_BYTES));
  return bytes.toString("latin1", 0, readSync(descriptor, bytes));
}

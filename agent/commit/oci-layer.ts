/** Converts the tar of a writable layer, with overlayfs whiteouts and attributes, into a layer of an OCI image. */

import { GodwitError } from "../../shared/error.ts";
import { paddingOf } from "../../shared/tar/block.ts";
import type { TarHeader } from "../../shared/tar/header.ts";
import { type PaxRecords, SPARSE_MAP, SPARSE_SIZE, XATTR_PREFIX } from "../../shared/tar/pax.ts";
import { OPAQUE_WHITEOUT, WHITEOUT_PREFIX } from "../runtime/image/whiteouts.ts";
import { OPAQUE_ATTRIBUTE } from "../runtime/layer/attributes.ts";
import { entryOf, ownedBy } from "../runtime/layer/entries.ts";
import { joinPath, splitPath } from "../runtime/layer/paths.ts";
import { encodeTarHeader, TAR_END, type TarMember } from "../../shared/tar/write.ts";
import { readTar } from "../../shared/tar/read.ts";
import { fromByteString } from "../../shared/text/byte-string.ts";
import type { Owned } from "../runtime/layer/tree-writer.ts";
import { attributeInside, idInside } from "./ids-inside.ts";

const EMPTY_FILE = { type: "file", mode: 0, uid: 0, gid: 0, mtimeNs: 0n, bodyBytes: 0, pax: {} } as const;
/** With these attributes, overlayfs looks for an entry's content in the image. Debian's kernels do not use them. */
const REFERENCES = ["trusted.overlay.redirect", "trusted.overlay.metacopy"];

const CAPABILITY = "security.capability";

const refusal = (name: string, why: string): GodwitError =>
  new GodwitError("refused", `an image cannot hold '/${fromByteString(name)}': ${why}`);

/** @param rootId the host's id of the container's root user and group */
export async function* ociLayerOf(
  tar: AsyncIterable<Uint8Array>,
  rootId: number,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const earlier: Earlier = { leftOut: new Set(), capabilities: new Map() };
  for await (const { body, header } of readTar(tar, { signal })) {
    for (const member of membersOf(header, rootId, earlier)) yield encodeTarHeader(member);
    yield* body;
    yield Buffer.alloc(paddingOf(header.bodyBytes));
  }
  yield TAR_END;
}

/** Collects what hard links need to know about their targets, by path. */
interface Earlier {
  /** Paths of sockets and devices, which are left out together with their hard links. */
  readonly leftOut: Set<string>;
  readonly capabilities: Map<string, Buffer>;
}

function membersOf(header: TarHeader, rootId: number, { capabilities, leftOut }: Earlier): TarMember[] {
  const components = splitPath(header.name);
  const [name, last = ""] = [joinPath(components), components.at(-1)];
  if (last.startsWith(WHITEOUT_PREFIX)) throw refusal(name, "such a name marks a deleted file; rename it");
  const whiteout = { ...EMPTY_FILE, name: joinPath([...components.slice(0, -1), WHITEOUT_PREFIX + last]) };
  const entry = entryOf(header);
  switch (entry.kind) {
    case "link": {
      if (leftOut.has(entry.target)) return [whiteout];
      // Docker and podman give the file the owner and mode of each of its links, which clears its capabilities.
      const capability = capabilities.get(entry.target);
      const attributes = new Map(capability === undefined ? [] : [[CAPABILITY, capability]]);
      return [
        { ...describe(name, ownedBy(header, attributes), rootId), type: "link", linkName: entry.target },
      ];
    }
    // The whiteouts of overlayfs are devices. Real ones and sockets also hide what the image has at their path.
    case "character":
    case "block":
    case "socket":
      leftOut.add(name);
      return [whiteout];
    case "symlink":
      return [{ ...describe(name, entry, rootId), type: "symlink", linkName: entry.target }];
    case "fifo":
      return [{ ...describe(name, entry, rootId), type: "fifo" }];
    case "directory": {
      const isOpaque = entry.attributes.get(OPAQUE_ATTRIBUTE)?.toString() === "y";
      const mark = { ...EMPTY_FILE, name: joinPath([...components, OPAQUE_WHITEOUT]) };
      return [{ ...describe(name, entry, rootId), type: "directory" }, ...(isOpaque ? [mark] : [])];
    }
    case "file": {
      const capability = entry.attributes.get(CAPABILITY);
      if (capability !== undefined) capabilities.set(name, capability);
      const file = describe(name, entry, rootId);
      for (const key of [SPARSE_MAP, SPARSE_SIZE])
        if (header.pax[key] !== undefined) file.pax[key] = header.pax[key];
      return [{ ...file, type: "file", bodyBytes: header.bodyBytes }];
    }
    case "patch":
      throw new GodwitError("internal", "a whole layer was packed with differences");
  }
}

function describe(
  name: string,
  { attributes, gid, mode, mtimeNs, uid }: Owned,
  rootId: number,
): Omit<TarMember, "type"> {
  const pax: PaxRecords = {};
  for (const [key, value] of attributes) {
    if (REFERENCES.includes(key)) throw refusal(name, "this host's overlayfs uses redirect_dir or metacopy");
    if (!key.startsWith("trusted.overlay."))
      pax[XATTR_PREFIX + key] = attributeInside(key, value, rootId).toString("latin1");
  }
  return { name, mode, mtimeNs, pax, bodyBytes: 0, uid: idInside(uid, rootId), gid: idInside(gid, rootId) };
}

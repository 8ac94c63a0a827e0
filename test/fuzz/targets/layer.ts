/** Fuzzes the tar of a container's files, as another host sends it and as a checkpoint stores it. */

import { ociLayerOf } from "../../../agent/commit/oci-layer.ts";
import { entryOf } from "../../../agent/runtime/layer/entries.ts";
import { formatTime, XATTR_PREFIX } from "../../../shared/tar/pax.ts";
import { joinPath, splitPath } from "../../../agent/runtime/layer/paths.ts";
import { encodeTarHeader, TAR_END, type TarMember } from "../../../shared/tar/write.ts";
import { readTar } from "../../../shared/tar/read.ts";
import type { NewEntry } from "../../../agent/runtime/layer/tree-writer.ts";
import { paddingOf } from "../../../shared/tar/block.ts";
import { withChecksums } from "../tar-checksums.ts";
import { atOnce, awaitOrRefuse, holds, inPieces, sameText, type Target } from "../target.ts";

interface Read {
  readonly path: string;
  readonly entry: NewEntry;
  readonly body: Buffer;
}

async function read(tar: AsyncIterable<Uint8Array>): Promise<Read[]> {
  const all: Read[] = [];
  for await (const { header, body } of readTar(tar)) {
    const path = joinPath(splitPath(header.name));
    const entry = entryOf(header);
    const pieces: Uint8Array[] = [];
    for await (const piece of body) pieces.push(piece);
    all.push({ path, entry, body: Buffer.concat(pieces) });
  }
  return all;
}

/** Returns the same entry as this host would write it. Undefined means that it never writes such an entry. */
function memberOf({ body, entry, path }: Read): TarMember | undefined {
  const common = { name: path, mode: 0, uid: 0, gid: 0, mtimeNs: 0n, bodyBytes: 0, pax: {} };
  // Only files have a body; readers ignore that of any other entry.
  if (entry.kind !== "file" && body.byteLength > 0) return undefined;
  if (entry.kind === "link") return { ...common, type: "link", linkName: entry.target };
  const { attributes, gid, mode, mtimeNs, uid } = entry;
  const pax = Object.fromEntries(
    Array.from(attributes, ([name, value]) => [XATTR_PREFIX + name, value.toString("latin1")]),
  );
  const owned = { ...common, mode, uid, gid, mtimeNs, pax };
  switch (entry.kind) {
    case "file":
      if (entry.sizeBytes !== body.byteLength) return undefined;
      return { ...owned, type: "file", bodyBytes: body.byteLength };
    case "symlink":
      return { ...owned, type: "symlink", linkName: entry.target };
    case "directory":
    case "fifo":
      return { ...owned, type: entry.kind };
    case "character":
    case "block":
      return { ...owned, type: entry.kind, major: entry.major, minor: entry.minor };
    case "socket":
    case "patch":
      return undefined;
  }
}

function* tarOf(members: Iterable<{ readonly member: TarMember; readonly body: Buffer }>): Generator<Buffer> {
  for (const { body, member } of members) {
    yield encodeTarHeader(member);
    yield body.subarray(0, member.bodyBytes);
    yield Buffer.alloc(paddingOf(member.bodyBytes));
  }
  yield TAR_END;
}

const member = (fields: Partial<TarMember> & Pick<TarMember, "name" | "type">): TarMember => ({
  mode: 0o644,
  uid: 1000,
  gid: 1000,
  mtimeNs: 1_700_000_000_123_456_789n,
  bodyBytes: 0,
  pax: {},
  ...fields,
});

export const target: Target = {
  check: async (input) => {
    const all = await awaitOrRefuse(() => read(inPieces(input, withChecksums)));
    if (all === undefined) return;
    for (const { body, entry, path } of all) {
      holds(!path.split("/").includes(".."), "no path leads out of the layer");
      if (entry.kind !== "file" && entry.kind !== "patch") continue;
      const length = entry.segments.reduce((sum, segment) => sum + segment.length, 0);
      holds(length === body.byteLength, "a file's content goes into its segments");
    }
    const written = all.flatMap((one) => {
      const its = memberOf(one);
      return its === undefined ? [] : [{ one, member: its, body: one.body }];
    });
    async function* again(): AsyncGenerator<Buffer> {
      yield* tarOf(written);
    }
    sameText(
      await read(again()),
      written.map(({ one }) => one),
      "what is read is read again from what is written of it",
    );
    const committed = await awaitOrRefuse(() =>
      read(ociLayerOf(again(), 1000, new AbortController().signal)),
    );
    for (const { entry } of committed ?? [])
      holds(entry.kind !== "character" && entry.kind !== "block", "a commit has no devices");
  },
  seeds: () => {
    const text = Buffer.from("some text\n");
    const bodies: readonly (readonly [TarMember, Buffer])[] = [
      [member({ name: "etc", type: "directory", mode: 0o755 }), Buffer.alloc(0)],
      [member({ name: "etc/hosts", type: "file", bodyBytes: text.byteLength }), text],
      [member({ name: "etc/link", type: "symlink", linkName: "../etc/hosts" }), Buffer.alloc(0)],
      [member({ name: "etc/again", type: "link", linkName: "etc/hosts" }), Buffer.alloc(0)],
      [member({ name: "gone", type: "character", major: 0, minor: 0 }), Buffer.alloc(0)],
      [member({ name: `long/${"n\xff".repeat(60)}`, type: "fifo", mtimeNs: -5n }), Buffer.alloc(0)],
      [
        member({
          name: "caps",
          type: "file",
          bodyBytes: text.byteLength,
          pax: {
            [`${XATTR_PREFIX}security.capability`]: "\x01\x00\x00\x02\x00\x04\n\x00",
            "SCHILY.acl.access": "user::rw-,user:1000:r--,group::r--,mask::r--,other::---",
            "GODWIT.sparse.map": "4096,4,8192,6",
            "GODWIT.sparse.size": "9000",
            atime: formatTime(3n),
          },
        }),
        text,
      ],
      [
        member({
          name: "etc/hosts",
          type: "file",
          bodyBytes: 4,
          pax: { "GODWIT.patch": "0,4096", "GODWIT.sparse.map": "4096,4", "GODWIT.sparse.size": "4100" },
        }),
        text.subarray(0, 4),
      ],
      [member({ name: "run/sock", type: "file", pax: { "GODWIT.type": "socket" } }), Buffer.alloc(0)],
    ];
    const all = bodies.map(([its, body]) => ({ member: its, body }));
    return [all, ...all.map((one) => [one])].map((some) => atOnce(Buffer.concat([...tarOf(some)])));
  },
};

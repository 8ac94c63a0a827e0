/** Describes a file in the same way on the operator's machine and in a volume; see proto/godwit/v1/source.proto. */

import { createHash } from "node:crypto";
import { createReadStream, type PathLike, type Stats } from "node:fs";

export const Content = { none: "", folder: "folder", other: "other" } as const;

export const kindOfContent = (content: string): string => content.split(" ", 1)[0] ?? "";

export async function contentOfBytes(
  kind: "file" | "link",
  pieces: AsyncIterable<Buffer> | Iterable<Buffer>,
): Promise<string> {
  const hash = createHash("sha256");
  for await (const piece of pieces) hash.update(piece);
  return `${kind} ${hash.digest("base64url").slice(0, 20)}`;
}

export const contentOfFile = (path: PathLike): Promise<string> =>
  contentOfBytes("file", createReadStream(path));

export const attributesOf = ({ ctimeMs, gid, mode, mtimeMs, size, uid }: Stats) => ({
  ...{ mode: mode & 0o7777, uid, gid, size },
  ...{ modifiedMs: mtimeMs, changedMs: ctimeMs },
});

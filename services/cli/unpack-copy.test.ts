import { mkdtempDisposable, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { pack } from "tar-stream";
import { expect, test } from "vitest";
import { unpackCopy } from "./unpack-copy.ts";

type Entry = Parameters<ReturnType<typeof pack>["entry"]>[0];
const TOP: Entry = { name: "top/", type: "directory" };
const UP: Entry = { name: "top/up", type: "symlink", linkname: ".." };

async function tarOf(entries: readonly Entry[]): Promise<Buffer> {
  const tar = pack();
  for (const entry of entries) tar.entry({ ...entry }, entry.type === undefined ? "new" : "");
  tar.finalize();
  return await buffer(tar as AsyncIterable<Buffer>);
}

test.each<[string, Entry[]]>([
  ["a path with ..", [TOP, { name: "top/../beside" }]],
  ["a path through a link", [TOP, UP, { name: "top/up/beside" }]],
  [
    "a folder in the place of a link",
    [TOP, UP, { name: "top/up/", type: "directory" }, { name: "top/up/beside" }],
  ],
  ["a hard link to the outside", [TOP, UP, { name: "top/hard", type: "link", linkname: "top/up/beside" }]],
])("%s is refused", async (_, entries) => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/godwit-copy-`);
  await writeFile(`${folder.path}/beside`, "old");
  await expect(unpackCopy(Readable.from(await tarOf(entries)), `${folder.path}/copy`)).rejects.toThrow(
    "outside of the copy",
  );
  expect(await readFile(`${folder.path}/beside`, "utf8")).toBe("old");
});

test("devices and setuid bits are left out", async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/godwit-copy-`);
  const tar = await tarOf([
    TOP,
    { name: "top/null", type: "character-device" },
    { name: "top/su", mode: 0o4700 },
  ]);
  expect(await unpackCopy(Readable.from(tar), folder.path)).toBe(1);
  expect(await readdir(folder.path)).toEqual(["su"]);
  expect((await stat(`${folder.path}/su`)).mode & 0o7777).toBe(0o700);
});

test("a copy that breaks off leaves the former file", async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/godwit-copy-`);
  await writeFile(`${folder.path}/file`, "old");
  const cut = (await tarOf([{ name: "file" }])).subarray(0, 513);
  await expect(unpackCopy(Readable.from(cut), `${folder.path}/file`)).rejects.toThrow(/end of data/);
  expect(await readdir(folder.path)).toEqual(["file"]);
  expect(await readFile(`${folder.path}/file`, "utf8")).toBe("old");
});

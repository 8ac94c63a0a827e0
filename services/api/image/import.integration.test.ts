import { randomBytes } from "node:crypto";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { pino } from "pino";
import { extract } from "tar-stream";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { compress, decompress } from "zstd-napi";
import { ImportImageHeader } from "../../../proto/gen/godwit/v1/api.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { importImage } from "./import.ts";
import { LayerLedger } from "./layer-ledger.ts";
import { SpoolFolder } from "./spool.ts";
import { dockerArchive, ociLayout, sha256, tarOf, type SampleEntry } from "./testing/archives.ts";
import { MemoryLayers } from "./testing/memory-layers.ts";

let folder: string;
let layers: MemoryLayers;
let recorded: Image[];
/** Notices of the last import. */
let noticed: readonly string[];
const silent = pino({ level: "silent" });

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "godwit-import-"));
  layers = new MemoryLayers();
  recorded = [];
});
afterEach(async () => {
  const left = await readdir(join(folder, "import"));
  await rm(folder, { recursive: true });
  if (left.length > 0) throw new Error(`an import left files behind: ${left.join()}`);
});

async function* pieces(data: Buffer, size = 10_000): AsyncGenerator<Buffer> {
  for (let from = 0; from < data.length; from += size) yield data.subarray(from, from + size);
}

interface Case {
  readonly header?: Partial<ImportImageHeader>;
  readonly maxImageBytes?: number;
  readonly signal?: AbortSignal;
}
async function imported(
  archive: Buffer | AsyncIterable<Buffer>,
  { header = {}, maxImageBytes = 2 ** 30, signal = new AbortController().signal }: Case = {},
): Promise<Image> {
  const settings = {
    spool: await SpoolFolder.open(folder, maxImageBytes),
    ledger: new LayerLedger(layers, silent),
    logger: silent,
    maxImageBytes,
    nowMs: () => 1_700_000_000_000,
  };
  const chunks = Buffer.isBuffer(archive) ? pieces(archive) : archive;
  const { image, notices } = await importImage(
    settings,
    ImportImageHeader.fromPartial({ name: "app", ...header }),
    chunks,
    async (image) => void recorded.push(image),
    signal,
  );
  noticed = notices;
  return image;
}

const ROOT: readonly SampleEntry[] = [
  { name: "./", type: "directory" },
  { name: "./bin/", type: "directory" },
  { name: "./bin/app", content: randomBytes(50_000) },
  { name: "./bin/sh", type: "symlink", linkname: "/bin/app" },
  { name: "./bin/app2", type: "link", linkname: "./bin/app" },
  { name: "./etc/.wh.gone", content: "" },
  { name: "./run/pipe", type: "fifo" },
];
const layerOf = (tar: Buffer) => ({ tar, blob: gzipSync(tar) });

describe("formats", () => {
  test("a plain tar, its gzip and its zstd are one and the same image", async () => {
    const tar = await tarOf(ROOT);
    const plain = await imported(tar);
    expect(plain).toMatchObject({
      name: "app",
      sizeBytes: tar.length,
      layers: [{ diffId: `sha256:${sha256(tar)}`, object: `layer/${sha256(tar)}`, sizeBytes: tar.length }],
    });
    const stored = layers.objects.get(`layer/${sha256(tar)}`);
    expect(decompress(stored ?? Buffer.alloc(0)).equals(tar)).toBe(true);
    expect((await imported(gzipSync(tar))).digest).toBe(plain.digest);
    expect((await imported(compress(tar))).digest).toBe(plain.digest);
    expect(layers.puts).toBe(1);
    expect(recorded).toHaveLength(3);
  });

  test("an OCI layout with gzip, zstd and plain layers", async () => {
    const tars = await Promise.all([
      tarOf(ROOT),
      tarOf([{ name: "b", content: "2" }]),
      tarOf([{ name: "c", content: "3" }]),
    ]);
    const [a, b, c] = tars;
    const archive = await ociLayout([
      layerOf(a),
      { tar: b, blob: compress(b), mediaType: "application/vnd.oci.image.layer.v1.tar+zstd" },
      { tar: c, blob: c, mediaType: "application/vnd.oci.image.layer.v1.tar" },
    ]);
    const image = await imported(archive);
    expect(image.layers.map((layer) => layer.diffId)).toEqual(tars.map((tar) => `sha256:${sha256(tar)}`));
    expect(image.config).toEqual({
      volumes: [],
      exposedPorts: [],
      entrypoint: ["/bin/app"],
      cmd: ["--serve"],
      env: ["PATH=/bin"],
      workingDir: "/srv",
      user: "app",
      stopSignal: "SIGQUIT",
    });
    expect((await imported(gzipSync(archive))).digest).toBe(image.digest);
  });

  test("a docker-archive, also with layers that are links to earlier ones", async () => {
    const [a, b] = [layerOf(await tarOf(ROOT)), layerOf(await tarOf([{ name: "b", content: "2" }]))];
    const archive = await dockerArchive([
      { tags: ["app:1"], layers: [a, b] },
      { tags: ["other:1", "registry.example/other:1"], layers: [a] },
    ]);
    const other = await imported(archive, { header: { name: "other:1" } });
    expect(other.layers).toHaveLength(1);
    expect((await imported(archive, { header: { name: "app:1" } })).layers).toHaveLength(2);
    await expect(imported(archive, { header: { name: "nothing" } })).rejects.toMatchObject({
      code: "invalid",
      message: expect.stringContaining("contains 2 images (app:1, other:1 registry.example/other:1)"),
    });
  });

  test("overrides change the configuration and so the digest", async () => {
    const archive = await ociLayout([layerOf(await tarOf(ROOT))]);
    const before = await imported(archive);
    const after = await imported(archive, {
      header: {
        config: {
          entrypoint: ["/bin/sh"],
          cmd: [],
          env: ["PATH=/sbin", "A=b"],
          workingDir: "",
          user: "",
          stopSignal: "",
          volumes: [],
          exposedPorts: [],
          health: undefined,
        },
      },
    });
    expect(after.config).toEqual({
      volumes: [],
      exposedPorts: [],
      entrypoint: ["/bin/sh"],
      cmd: [],
      env: ["PATH=/sbin", "A=b"],
      workingDir: "/srv",
      user: "app",
      stopSignal: "SIGQUIT",
    });
    expect(after.digest).not.toBe(before.digest);
    await expect(imported(archive, { header: { format: "rar" } })).rejects.toMatchObject({ code: "invalid" });
  });

  test("a root file system that contains a manifest.json, when the format is given as tar", async () => {
    const tar = await tarOf([...ROOT, { name: "manifest.json", content: "{}" }]);
    await expect(imported(tar)).rejects.toMatchObject({ code: "corrupt" });
    expect((await imported(tar, { header: { format: "tar" } })).layers).toHaveLength(1);
  });
});

describe("archives as other programs write them", () => {
  /** Reads the layer with tar-stream, as hosts of earlier versions do. */
  const stored = async (image: Image, layer = 0) => {
    const tar = decompress(layers.objects.get(image.layers[layer]?.object ?? "") ?? Buffer.alloc(0));
    const parser = extract();
    parser.end(tar);
    const headers = [];
    for await (const entry of parser) {
      headers.push(entry.header);
      entry.resume();
    }
    return headers;
  };

  test("device nodes are left out with a notice, and hard links to them as well", async () => {
    const tar = await tarOf([
      { name: "./dev/null", type: "character-device" },
      { name: "./dev/sda", type: "block-device" },
      { name: "./dev/zero", type: "character-device" },
      { name: "./dev/also-null", type: "link", linkname: "./dev/null" },
      { name: "./bin/app", content: "x" },
    ]);
    for (const archive of [tar, await ociLayout([layerOf(tar)])]) {
      const image = await imported(archive);
      expect(noticed).toEqual([
        "left out 4 device nodes (dev/null, dev/sda, dev/zero, …): each container gets its own /dev",
      ]);
      expect((await stored(image)).map(({ name }) => name)).toEqual(["./bin/app"]);
    }
  });

  test("the attributes of a rootless builder's overlayfs are left out", async () => {
    const kept = { "SCHILY.xattr.user.kept": "y" };
    const pax = { ...kept, "SCHILY.xattr.user.overlay.impure": "y", "SCHILY.xattr.user.overlay.origin": "" };
    const tar = await tarOf([{ name: "etc/", type: "directory", pax }]);
    const [etc] = await stored(await imported(await ociLayout([layerOf(tar)])));
    expect(etc?.pax).toEqual(kept);
  });

  test("absolute paths begin at the container's root, in every form that tar has for them", async () => {
    const long = `/${"long/".repeat(30)}name`;
    const tar = await tarOf([
      { name: "/", type: "directory" },
      { name: "/cnb/launcher", content: "launch" },
      { name: "/cnb/again", type: "link", linkname: "/cnb/launcher" },
      { name: "/cnb/shell", type: "symlink", linkname: "/bin/sh" },
      { name: "x", pax: { path: long }, content: "x" },
      { name: "/cnb/attributes", content: "x", pax: { "SCHILY.xattr.user.kept": "yes" } },
    ]);
    const image = await imported(await ociLayout([layerOf(tar)]));
    expect(noticed).toEqual([]);
    expect((await stored(image)).map(({ linkname, name, pax }) => [name, linkname, pax])).toEqual([
      ["./", null, null],
      ["cnb/launcher", null, null],
      ["cnb/again", "cnb/launcher", null],
      ["cnb/shell", "/bin/sh", null],
      [long.slice(1), null, { path: long.slice(1) }],
      ["cnb/attributes", null, { "SCHILY.xattr.user.kept": "yes" }],
    ]);
  });

  test("an empty ACL, as GNU tar writes it for folders, is none", async () => {
    const acl = "user::rwx,user:33:rwx,group::---,mask::rwx,other::---";
    const pax = { "SCHILY.acl.access": acl, "SCHILY.acl.default": "" };
    const [folder] = await stored(await imported(await tarOf([{ name: "tmp/", type: "directory", pax }])));
    expect(folder?.pax).toEqual({ "SCHILY.acl.access": acl });
  });

  test("what an ACL says of a user that the image does not have is left out with a notice", async () => {
    const pax = { "SCHILY.acl.access": "user::rw-,user:joe:rwx,group::---,mask::rwx" };
    await imported(await tarOf([{ name: "a", content: "", pax }]));
    expect(noticed).toEqual([expect.stringMatching(/^left out what ACLs say of user "joe": /)]);
  });

  test("of an Incus image, only the root file system is taken", async () => {
    const tar = await tarOf([
      { name: "metadata.yaml", content: "architecture: x86_64\n" },
      { name: "rootfs/", type: "directory" },
      { name: "rootfs/bin/sh", content: "x" },
      { name: "rootfs/bin/bash", type: "link", linkname: "rootfs/bin/sh" },
      { name: "templates/hostname.tpl", content: "x" },
    ]);
    expect((await stored(await imported(tar))).map(({ linkname, name }) => [name, linkname])).toEqual([
      ["./", null],
      ["./bin/sh", null],
      ["./bin/bash", "./bin/sh"],
    ]);
  });

  test("a hard link to a file of an earlier layer becomes a copy of it", async () => {
    const tars = [
      await tarOf([
        { name: "data/one", content: "one" },
        { name: "data/same", type: "link", linkname: "data/one" },
      ]),
      await tarOf([{ name: "data/two", type: "link", linkname: "data/same" }]),
      await tarOf([
        { name: "three", type: "link", linkname: "/data/two" },
        { name: "four", type: "link", linkname: "three" },
      ]),
    ];
    const image = await imported(await ociLayout(tars.map(layerOf)));
    expect(image.layers[0]?.diffId).toBe(`sha256:${sha256(tars[0] ?? "")}`);
    const entries = async (layer: number) =>
      (await stored(image, layer)).map(({ linkname, name, size, type }) => [name, type, size, linkname]);
    expect(await entries(1)).toEqual([["data/two", "file", 3, null]]);
    expect(await entries(2)).toEqual([
      ["three", "file", 3, null],
      ["four", "link", 0, "three"],
    ]);
    const last = decompress(layers.objects.get(image.layers[2]?.object ?? "") ?? Buffer.alloc(0));
    expect(last.includes("one")).toBe(true);
    const lost = await tarOf([{ name: "x", type: "link", linkname: "gone" }]);
    await expect(imported(await ociLayout([...tars, lost].map(layerOf)))).rejects.toMatchObject({
      code: "invalid",
      message: expect.stringMatching(/layer 4 of 4.*no layer contains "gone"/),
    });
  });

  test("of several platforms, the plain variant of these hosts is taken, wherever it is in the index", async () => {
    const made = async (content: string, variant: string) => {
      const files = new Map<string, string | Buffer>();
      const layer = layerOf(await tarOf([{ name: "which", content }]));
      await ociLayout([layer], { change: (all) => all.forEach((data, name) => files.set(name, data)) });
      const [digest = ""] = [...files].find(([, data]) => String(data).includes('"layers":[')) ?? [];
      const entry = {
        mediaType: "application/vnd.oci.image.manifest.v1+json",
        digest: `sha256:${digest.split("/").at(-1)}`,
        platform: { os: "linux", architecture: "amd64", ...(variant === "" ? {} : { variant }) },
      };
      return { entry, files, diffId: `sha256:${sha256(layer.tar)}` };
    };
    const [plain, v3] = [await made("plain", ""), await made("v3", "v3")];
    const arm = {
      ...plain.entry,
      digest: `sha256:${"0".repeat(64)}`,
      platform: { os: "linux", architecture: "arm64" },
    };
    const layout = (manifests: readonly object[], ...images: (typeof plain)[]): Promise<Buffer> => {
      const files = new Map(images.flatMap((image) => [...image.files]));
      files.set("index.json", JSON.stringify({ manifests }));
      return tarOf([...files].map(([name, content]) => ({ name, content })));
    };
    const layersOf = async (archive: Promise<Buffer>) =>
      (await imported(await archive)).layers.map(({ diffId }) => diffId);
    for (const manifests of [
      [arm, plain.entry, v3.entry],
      [v3.entry, plain.entry, arm],
    ])
      expect(await layersOf(layout(manifests, plain, v3))).toEqual([plain.diffId]);
    expect(noticed).toEqual([]);
    // The blobs of the plain variant are missing.
    expect(await layersOf(layout([plain.entry, v3.entry], v3))).toEqual([v3.diffId]);
    expect(noticed).toEqual([expect.stringContaining("linux/amd64/v3")]);
  });
});

describe("hostile entries are refused by name, in a plain tar and in a layer", () => {
  const cases: readonly (readonly [string, readonly SampleEntry[], RegExp])[] = [
    ["an absolute path with ..", [{ name: "/../etc/passwd", content: "x" }], /'\.\.'/],
    ["a path with ..", [{ name: "a/../../etc/passwd", content: "x" }], /a\/\.\.\/\.\.\/etc\/passwd.*'\.\.'/],
    ["a NUL in a PAX path", [{ name: "x", pax: { path: "etc/pass\0wd" }, content: "x" }], /NUL/],
    [
      "an entry below a symbolic link",
      [
        { name: "d", type: "symlink", linkname: "/etc" },
        { name: "d/passwd", content: "x" },
      ],
      /"d\/passwd" lies below "d"/,
    ],
    [
      "an entry below a hard link to a symbolic link",
      [
        { name: "d", type: "symlink", linkname: "/etc" },
        { name: "e", type: "link", linkname: "d" },
        { name: "e/passwd", content: "x" },
      ],
      /lies below "e"/,
    ],
    [
      "an entry below a symbolic link that a later directory of the same name hides",
      [
        { name: "d", type: "symlink", linkname: "/etc" },
        { name: "d", type: "directory" },
        { name: "d/passwd", content: "x" },
      ],
      /lies below "d"/,
    ],
    [
      "a hard link out of the root",
      [{ name: "x", type: "link", linkname: "../../etc/shadow" }],
      /could lead out/,
    ],
    [
      "a hard link through a symbolic link",
      [
        { name: "d", type: "symlink", linkname: "/etc" },
        { name: "x", type: "link", linkname: "d/shadow" },
      ],
      /lies below "d"/,
    ],
    ["a whiteout of the parent", [{ name: "a/.wh...", content: "" }], /whiteout/],
    [
      "overlayfs's own attributes",
      [{ name: "a", content: "", pax: { "SCHILY.xattr.trusted.overlay.redirect": "/etc" } }],
      /overlayfs/,
    ],
    ["an NFSv4 ACL", [{ name: "a", content: "", pax: { "SCHILY.acl.ace": "owner@:rw::allow" } }], /NFSv4/],
    ["a file in the root's place", [{ name: "./.", content: "x" }], /root itself/],
    ["a sparse file", [{ name: "a", content: "", pax: { "GNU.sparse.major": "1" } }], /sparse/],
  ];
  test.each(cases)("%s", async (_, hostile, message) => {
    const tar = await tarOf([{ name: "fine", content: "fine" }, ...hostile]);
    for (const archive of [tar, await ociLayout([layerOf(tar)])]) {
      await expect(imported(archive)).rejects.toMatchObject({
        code: "invalid",
        message: expect.stringMatching(message),
      });
    }
    expect(recorded).toEqual([]);
    expect(layers.objects.size).toBe(0);
  });

  test("an ACL may name users whose numbers come later in the archive", async () => {
    const tar = await tarOf([
      { name: "a", content: "", pax: { "SCHILY.acl.access": "user::rw-,user:joe:rwx,group::---,mask::rwx" } },
      { name: "./etc/passwd", content: "root:x:0:0::/:\njoe:x:1000:1000::/:\n" },
    ]);
    await expect(imported(tar)).resolves.toBeDefined();
  });

  test("a hard link with contents, on which unpackers disagree", async () => {
    const tar = await tarOf([{ name: "x", content: "hidden" }]);
    tar[156] = "1".charCodeAt(0);
    tar.write("y\0", 157);
    tar.write("        ", 148); // the checksum counts itself as spaces
    const sum = tar.subarray(0, 512).reduce((total, byte) => total + byte, 0);
    tar.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148);
    await expect(imported(tar)).rejects.toMatchObject({
      code: "invalid",
      message: expect.stringContaining("with 6 bytes of content"),
    });
  });
});

describe("damage is found and named", () => {
  test("truncated archives of every kind", async () => {
    const tar = await tarOf(ROOT);
    const between = tar.length - 1024 - 512; // the cut lies between two entries, so only the end is missing
    for (const [cut, message] of [
      [tar.subarray(0, 20_000), /truncated after entry "\.\/bin\/app"/],
      [tar.subarray(0, between), /truncated/],
      [gzipSync(tar).subarray(0, 30_000), /gzip.*damaged or truncated/],
      [gzipSync(tar).subarray(0, gzipSync(tar).length - 4), /gzip.*damaged or truncated/],
      [compress(tar).subarray(0, 30_000), /zstd.*damaged or truncated/],
    ] as const) {
      await expect(imported(cut)).rejects.toMatchObject({
        code: "corrupt",
        message: expect.stringMatching(message),
      });
    }
    expect(layers.objects.size).toBe(0);
  });

  test("bits that were flipped", async () => {
    const tar = await tarOf(ROOT);
    const zipped = gzipSync(tar);
    zipped[20_000] = (zipped[20_000] ?? 0) ^ 0xff;
    await expect(imported(zipped)).rejects.toMatchObject({ code: "corrupt" });
    const header = Buffer.from(tar);
    header[512 + 3] = 1;
    await expect(imported(header)).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringContaining("not a valid tar archive"),
    });
  });

  test("data that is not an archive", async () => {
    await expect(imported(Buffer.from("hello"))).rejects.toMatchObject({
      code: "invalid",
      message: expect.stringContaining("not a tar archive"),
    });
    await expect(imported(Buffer.alloc(0))).rejects.toMatchObject({
      code: "invalid",
      message: expect.stringContaining("empty"),
    });
    await expect(imported(Buffer.from("PK\u0003\u0004 and more"))).rejects.toMatchObject({
      message: expect.stringContaining("zip"),
    });
    await expect(imported(Buffer.concat([Buffer.from("hsqs"), randomBytes(600)]))).rejects.toMatchObject({
      message: expect.stringContaining("its path"),
    });
    await expect(imported(randomBytes(40_000))).rejects.toMatchObject({ code: "invalid" });
  });

  test("blobs that do not match their digest", async () => {
    const layer = layerOf(await tarOf(ROOT));
    for (const pattern of [/"layers"/, /"manifests"/, /"rootfs"/]) {
      const archive = await ociLayout([layer], {
        change(files) {
          for (const [name, content] of files) {
            if (name.startsWith("blobs/") && typeof content === "string" && pattern.test(content))
              files.set(name, `${content} `);
          }
        },
      });
      await expect(imported(archive)).rejects.toMatchObject({
        code: "corrupt",
        message: expect.stringContaining("digest"),
      });
    }
    const archive = await ociLayout([layer], {
      change: (files) =>
        void files.set(`blobs/sha256/${sha256(layer.blob)}`, gzipSync(layer.tar, { level: 1 })),
    });
    await expect(imported(archive)).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringMatching(/layer 1 of 1.*digest/),
    });
    const lying = await ociLayout([{ ...layer, tar: Buffer.from("other") }]);
    await expect(imported(lying)).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringContaining("does not match its digest"),
    });
    const missing = await ociLayout([layer], {
      change: (files) => void files.delete(`blobs/sha256/${sha256(layer.blob)}`),
    });
    await expect(imported(missing)).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringContaining("does not contain it"),
    });
  });

  test("images for other architectures", async () => {
    const layer = layerOf(await tarOf(ROOT));
    await expect(
      imported(await ociLayout([layer], { platform: { os: "linux", architecture: "arm64" } })),
    ).rejects.toMatchObject({ message: expect.stringContaining("no image for linux/amd64") });
    await expect(
      imported(await ociLayout([layer], { config: { architecture: "arm64" } })),
    ).rejects.toMatchObject({ message: expect.stringContaining("linux/arm64") });
  });
});

describe("limits", () => {
  test("a decompression bomb is stopped at the size limit, as an archive and as a layer", async () => {
    const bomb = compress(Buffer.alloc(64 * 2 ** 20));
    await expect(imported(bomb, { maxImageBytes: 2 ** 20 })).rejects.toMatchObject({ code: "exhausted" });
    const layer = layerOf(await tarOf([{ name: "zeros", content: Buffer.alloc(4 * 2 ** 20) }]));
    await expect(imported(await ociLayout([layer]), { maxImageBytes: 2 ** 20 })).rejects.toMatchObject({
      code: "exhausted",
      message: expect.stringContaining("layer 1 of 1"),
    });
  });

  test("an import that its client aborts leaves nothing behind", async () => {
    const controller = new AbortController();
    async function* endless(): AsyncGenerator<Buffer> {
      yield await tarOf(ROOT);
      controller.abort(new Error("gone"));
      yield Buffer.alloc(512);
    }
    await expect(imported(endless(), { signal: controller.signal })).rejects.toThrow("gone");
    expect(recorded).toEqual([]);
  });

  test("an invalid image name is refused", async () => {
    for (const name of ["", "Upper", "a b", "-a", "../a", "a/"]) {
      await expect(imported(Buffer.alloc(0), { header: { name } })).rejects.toMatchObject({
        code: "invalid",
        message: expect.stringContaining("invalid image name"),
      });
    }
  });
});

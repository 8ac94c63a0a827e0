/**
 * Fuzzes image archives from clients, whose format is detected, and which are searched and checked entry by
 * entry.
 */

import { gzipSync, zstdCompressSync } from "node:zlib";

import { ArchiveIndex, detectFormat, type ImageSource } from "../../../services/api/image/archive.ts";
import { decompress } from "../../../services/api/image/decompress.ts";
import { openDockerArchive } from "../../../services/api/image/docker-archive.ts";
import { inspectLayer } from "../../../services/api/image/layer.ts";
import { openOciLayout } from "../../../services/api/image/oci-layout.ts";
import type { SpoolFile } from "../../../services/api/image/spool.ts";
import { dockerArchive, ociLayout, tarOf } from "../../../services/api/image/testing/archives.ts";
import { withChecksums } from "../tar-checksums.ts";
import { atOnce, awaitOrRefuse, holds, inPieces, type Target } from "../target.ts";

const MAX_BYTES = 1_048_576;

/** An archive in memory that replaces one on the disk. */
function inMemory(bytes: Buffer): SpoolFile {
  return {
    sizeBytes: bytes.byteLength,
    read: async function* (offset = 0, length = bytes.byteLength - offset) {
      for (let at = offset; at < Math.min(offset + length, bytes.byteLength); at += 1_000)
        yield await Promise.resolve(bytes.subarray(at, Math.min(at + 1_000, offset + length)));
    },
    slice: (offset: number, length: number) => Promise.resolve(bytes.subarray(offset, offset + length)),
  } as unknown as SpoolFile;
}

async function unpacked(input: Buffer): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of decompress(inPieces(input), "the archive")) {
    bytes += piece.byteLength;
    pieces.push(piece);
    if (bytes > MAX_BYTES) break;
  }
  return withChecksums(Buffer.concat(pieces));
}

async function imageIn(index: ArchiveIndex, archive: SpoolFile): Promise<ImageSource> {
  switch (detectFormat(index)) {
    case "oci":
      return await openOciLayout(index, "app:1");
    case "docker-archive":
      return await openDockerArchive(index, "app:1");
    case "incus":
    case "tar": {
      const config = {
        entrypoint: [],
        cmd: [],
        env: [],
        workingDir: "",
        user: "",
        stopSignal: "",
        volumes: [],
        exposedPorts: [],
        health: undefined,
      };
      return { config, layers: [{ where: "the archive", open: () => archive.read() }] };
    }
  }
}

export const target: Target = {
  check: async (input) => {
    await awaitOrRefuse(async () => {
      const archive = inMemory(await unpacked(input));
      const { layers } = await imageIn(await ArchiveIndex.read(archive), archive);
      for (const layer of layers) {
        const inspected = await awaitOrRefuse(() =>
          inspectLayer(layer, MAX_BYTES, new AbortController().signal),
        );
        if (inspected !== undefined) holds(inspected.sizeBytes <= MAX_BYTES, "a layer keeps to its limit");
      }
    });
  },
  seeds: async () => {
    const tar = await tarOf([
      { name: "etc/", type: "directory" },
      { name: "etc/passwd", content: "app:x:1000:1000::/:/bin/sh\n" },
      { name: "bin/sh", type: "symlink", linkname: "busybox" },
      { name: "etc/.wh.old", content: "" },
      {
        name: "srv/a",
        content: "a",
        pax: { "SCHILY.acl.access": "user::rw-,user:app:r--,group::r--,mask::r--,other::---" },
      },
    ]);
    const layer = { blob: gzipSync(tar), tar };
    const docker = await dockerArchive([{ tags: ["app:1"], layers: [{ blob: tar, tar }] }]);
    return [tar, docker, await ociLayout([layer]), gzipSync(docker), zstdCompressSync(tar)].map(atOnce);
  },
};

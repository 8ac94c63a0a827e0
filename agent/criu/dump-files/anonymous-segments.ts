/** Finds the segments of shared memory in a dump that the pager can fill while the container runs. Pure. */

import { ANONYMOUS_SEGMENT } from "../../model/address-space.ts";
import {
  fieldsOf,
  FILES_MAGIC,
  FileType,
  imageEntries,
  isOfType,
  MEMFD_MAGIC,
  readMessages,
} from "./image-entries.ts";
import { memfdMappings } from "./pagemap-image.ts";

/** Field numbers of CRIU's memfd_inode_entry, and of file_entry with its memfd_file_entry. */
const Inode = { name: 1, size: 4, inode: 5, id: 7, hugePages: 8 } as const;
const File = { id: 2, memfd: 20, inodeId: 5 } as const;

export interface AnonymousSegment {
  /** The segment's inode on the host that made the dump. */
  readonly inode: number;
  readonly sizeBytes: number;
  /** Pairs of a pid in the container and the address at which that process maps the segment. */
  readonly mappers: [pid: number, start: number][];
}

/**
 * Returns the anonymous segments that each of their processes maps once and whole. Other shared memory has a name or a
 * descriptor, through which a process could reach a missing page without a page fault that the pager sees.
 */
export function anonymousSegments(
  memfdImage: Uint8Array,
  filesImage: Uint8Array,
  mmImages: ReadonlyMap<number, Uint8Array>,
): AnonymousSegment[] {
  return readMessages(() => {
    const segments = new Map<number | undefined, AnonymousSegment>();
    for (const { bytes, numbers } of imageEntries(memfdImage, MEMFD_MAGIC).map(fieldsOf)) {
      const name = Buffer.from(bytes.get(Inode.name) ?? []).toString();
      if (name !== ANONYMOUS_SEGMENT || numbers.has(Inode.hugePages)) continue;
      const [inode = 0, sizeBytes = 0] = [numbers.get(Inode.inode), numbers.get(Inode.size)];
      segments.set(numbers.get(Inode.id), { inode, sizeBytes, mappers: [] });
    }
    if (segments.size === 0) return [];

    const inodeIds = new Map<number | undefined, number | undefined>();
    for (const entry of imageEntries(filesImage, FILES_MAGIC)) {
      if (!isOfType(entry, FileType.memfd)) continue;
      const { bytes, numbers } = fieldsOf(entry);
      const memfd = fieldsOf(bytes.get(File.memfd) ?? new Uint8Array(0));
      inodeIds.set(numbers.get(File.id), memfd.numbers.get(File.inodeId));
    }

    for (const [pid, image] of mmImages)
      for (const { end, fileId, isPlain, offset, start } of memfdMappings(image)) {
        const id = inodeIds.get(fileId);
        const segment = segments.get(id);
        if (segment === undefined) continue;
        const isWhole = offset === 0 && end - start === segment.sizeBytes;
        if (isPlain && isWhole && segment.mappers.at(-1)?.[0] !== pid) segment.mappers.push([pid, start]);
        else segments.delete(id);
      }
    return [...segments.values()].filter(({ mappers }) => mappers.length > 0);
  });
}

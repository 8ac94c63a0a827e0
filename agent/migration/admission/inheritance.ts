/**
 * Finds children that CRIU would restore with their parent's mapping instead of their own. Pure.
 *
 * To share pages again, CRIU lets a child inherit each private mapping of its parent that has the same start, end and
 * file, if both run the same program (check_cow_vmas in criu/mem.c). The child then keeps the parent's file offset and
 * kind of mapping, and also its protection if the mapping is writable. Two AIO rings even end up with the same content.
 */

import type { Mapping } from "./criu-messages.ts";
import type { Image } from "./image.ts";

const PROT_WRITE = 2;
const MAP_TYPE = 0x0f;
const MAP_SHARED = 1;
const MAP_ANONYMOUS = 0x20;
/** Bits of a mapping's status in CRIU. */
const REGULAR = 1 << 0;
const AIO_RING = 1 << 13;

interface Heritage {
  readonly mapping: Mapping;
  /** The restored mapping may have any of these protections, since CRIU misses some parent-child pairs. */
  readonly accesses: readonly number[];
}

interface Ancestor {
  readonly program: number | undefined;
  readonly byStart: ReadonlyMap<number | undefined, Heritage>;
  /** The pids of the process's family, or undefined if that family needs no change. */
  readonly family: number[] | undefined;
}

/**
 * Returns families of processes that must not inherit anything from outside. Each begins with a child that would
 * inherit something wrong, and has those of its descendants that can inherit from it.
 */
export function familiesToSeparate({ mm, pstree }: Pick<Image, "mm" | "pstree">): number[][] {
  const families: number[][] = [];
  const ancestors = new Map<number | undefined, Ancestor>();
  const processes = pstree.get("") ?? [];
  const programOf = (pid = 0): number | undefined => mm.get(String(pid))?.[0]?.program;
  const heirs = processes.filter(
    ({ parent, pid }) => mm.has(String(parent)) && programOf(parent) === programOf(pid),
  );
  const related = new Set(heirs.flatMap(({ parent, pid }) => [parent, pid]));
  // Parents come before their children.
  for (const { parent: parentPid, pid = 0 } of processes.filter((one) => related.has(one.pid))) {
    const { mappings = [], program } = mm.get(String(pid))?.[0] ?? {};
    const own = mappings.filter(isPrivate);
    let parent = ancestors.get(parentPid);
    if (parent?.program !== program) parent = undefined;
    let family = parent?.family;
    if (own.some((mapping) => isSpoilt(mapping, heritageOf(mapping, parent)))) {
      families.push((family = []));
      parent = undefined;
    }
    family?.push(pid);
    const byStart = new Map(
      own.map((mapping) => {
        const accesses = [accessOf(mapping), ...(heritageOf(mapping, parent)?.accesses ?? [])];
        return [mapping.start, { mapping, accesses }];
      }),
    );
    ancestors.set(pid, { program, byStart, family });
  }
  return families;
}

const isRing = ({ status = 0 }: Mapping): boolean => (status & AIO_RING) !== 0;
const isAnonymous = ({ flags = 0 }: Mapping): boolean => (flags & MAP_ANONYMOUS) !== 0;
const accessOf = ({ access = 0 }: Mapping): number => access | PROT_WRITE;

const isPrivate = (mapping: Mapping): boolean =>
  isRing(mapping) ||
  (((mapping.status ?? 0) & REGULAR) !== 0 && ((mapping.flags ?? 0) & MAP_TYPE) !== MAP_SHARED);

function heritageOf(mapping: Mapping, parent: Ancestor | undefined): Heritage | undefined {
  const heritage = parent?.byStart.get(mapping.start);
  const theirs = heritage?.mapping;
  const isPair =
    theirs !== undefined &&
    theirs.end === mapping.end &&
    isAnonymous(theirs) === isAnonymous(mapping) &&
    (isAnonymous(mapping) || theirs.file === mapping.file);
  return isPair ? heritage : undefined;
}

function isSpoilt(mapping: Mapping, heritage: Heritage | undefined): boolean {
  if (heritage === undefined) return false;
  const { accesses, mapping: theirs } = heritage;
  return (
    isRing(mapping) ||
    (((mapping.flags ?? 0) ^ (theirs.flags ?? 0)) & MAP_TYPE) !== 0 ||
    (!isAnonymous(mapping) && mapping.offset !== theirs.offset) ||
    (mapping.access === accessOf(mapping) && accesses.some((access) => access !== mapping.access))
  );
}

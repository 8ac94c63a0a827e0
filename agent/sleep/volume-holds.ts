/** Finds what a container's processes depend on in its shared volumes. */

import type { ContainerSpec, VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { fairTurns } from "../../shared/async/fair-turns.ts";
import { parseMountinfo } from "../../shared/linux/mountinfo.ts";
import { readLink, readText } from "../../shared/linux/proc.ts";
import { readMappings } from "../memory/mappings.ts";
import { connectionBlocker } from "../migration/preflight/shared-state.ts";
import { listLocal } from "../migration/preflight/sockets.ts";
import { isGuest } from "../model/guest.ts";
import type { Hold } from "../model/volume-tolerance.ts";
import { statOf } from "../native/cached-status.ts";
import { linksOf } from "../volumes/other-names.ts";

/** A hold's volume is found by the path in the container, or by the device in mountinfo. With neither, it may be any volume. */
interface Held extends Omit<Hold, "volume"> {
  readonly path?: string;
  readonly device?: string;
}

/** The kernel's own device numbers have 20 bits for the minor. */
const deviceOf = (number: number): string => `${number >>> 20}:${number & 0xfffff}`;

function* heldBy(pid: number, tops: readonly string[]): Generator<Held> {
  const cwd = readLink(`/proc/${pid}/cwd`);
  // Nobody can remove or replace the top of a volume.
  if (!tops.includes(cwd)) yield { path: cwd, what: `works in ${cwd}`, isExclusive: false };
  const root = readLink(`/proc/${pid}/root`);
  yield { path: root, what: `has changed its root to ${root}`, isExclusive: false };
  for (const [place, path] of linksOf(pid)) {
    if (path !== "anon_inode:inotify" && !tops.some((top) => path.startsWith(top))) continue;
    const info = place.includes("/fd/") ? readText(place.replace("/fd/", "/fdinfo/")) : "";
    for (const [, device = ""] of info.matchAll(/^inotify .* sdev:(\w+)/gm))
      yield { device: deviceOf(parseInt(device, 16)), what: "watches files", isExclusive: false };
    if (/^lock:/m.test(info)) yield { path, what: `holds a lock on ${path}`, isExclusive: true };
    // CRIU would give the container its own copy of a pipe's content, or of a removed file.
    const isExclusive = path.endsWith(" (deleted)") || statOf(place)?.kind === "fifo";
    yield { path, what: `has ${path} open`, isExclusive };
  }
  for (const part of readMappings(pid))
    for (const { name } of part) yield { path: name, what: `has ${name} mapped`, isExclusive: false };
}

/** Returns at most one hold of each kind for a volume. The list is complete only while the container is frozen. */
export async function findHolds(
  spec: ContainerSpec,
  initPid: number,
  pids: readonly number[],
): Promise<Hold[]> {
  const shared = spec.volumes.filter((mount) => mount.shared);
  if (shared.length === 0) return [];
  const mounts = parseMountinfo(readText(`/proc/${initPid}/mountinfo`));
  const devices = new Map(mounts.map(({ device, mountPoint }) => [mountPoint, device]));
  const isIn = ({ device, path }: Held, { path: top }: VolumeMount): boolean =>
    path === undefined ? [undefined, devices.get(top)].includes(device) : `${path}/`.startsWith(`${top}/`);
  const holds: Hold[] = [];
  const add = (held: Held, among = shared): void => {
    const { isExclusive, what } = held;
    for (const { name: volume } of among.filter((mount) => isIn(held, mount)))
      if (!holds.some((one) => one.volume === volume && one.isExclusive === isExclusive))
        holds.push({ volume, what, isExclusive });
  };

  const tops = shared.map(({ path }) => path);
  if (isGuest(spec) || !tops.every((top) => devices.has(top)))
    add({ what: "may have mounted its volumes elsewhere", isExclusive: true });
  for (const { mountPoint } of mounts)
    add(
      { path: mountPoint, what: `has a mount at ${mountPoint}`, isExclusive: false },
      shared.filter(({ path, subpath }) => path !== mountPoint || subpath !== undefined),
    );
  for (const { device } of listLocal(initPid))
    if (device !== undefined) add({ device: deviceOf(device), what: "has a unix socket", isExclusive: true });
  if ((await connectionBlocker(initPid, pids)) !== undefined)
    add({ what: "is connected to another container through a unix socket", isExclusive: true });
  const turn = fairTurns();
  for (const pid of pids)
    for (const held of heldBy(pid, tops)) {
      add(held);
      await turn();
    }
  return holds;
}

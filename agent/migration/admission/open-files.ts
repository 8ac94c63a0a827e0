/** Checks which files the processes of a dump have open. */

import { join } from "node:path";

import { CAPABILITIES } from "../../../proto/contract/sandbox.ts";
import { isPortableDevice } from "../../model/portable-devices.ts";
import { type FileFacts, splitDeviceNumber } from "../../native/files.ts";
import { SOCK_RAW } from "../../../shared/linux/kernel-constants.ts";
import type { KernelIds, MountEntry, OpenFile } from "./criu-messages.ts";
import type { HostRules } from "./host-rules.ts";
import type { Image } from "./image.ts";
import { providedAmong } from "./own-mounts.ts";
import { foldersAbove, isPlain, pathBelow } from "./paths.ts";
import { refuse } from "../refusal.ts";

/**
 * Returns what is at a path in the container, without following a link there. Undefined means that nothing is there.
 */
export type LookAt = (path: string) => FileFacts | undefined;

/** Kinds of open files that no container has, so their content is not read. */
const FOREIGN = {
  tunnel: "a network tunnel",
  fanotify: "fanotify",
  external: "something open that exists only on its source host",
  bpf: "a BPF map",
} as const satisfies Partial<Record<keyof OpenFile, string>>;
const FOREIGN_KINDS = Object.keys(FOREIGN) as (keyof typeof FOREIGN)[];
/**
 * CRIU's flag for a unix socket whose other end was not dumped. With any other flag CRIU would ask its caller
 * for the socket.
 */
const OUTSIDE = 1;
const NET_RAW = CAPABILITIES.indexOf("NET_RAW");

const FORMAT = 0o170_000;
const CHARACTER_DEVICE = 0o020_000;
const BLOCK_DEVICE = 0o060_000;
const isForeign = (mode: number, { major, minor }: Pick<FileFacts, "major" | "minor">): boolean =>
  (mode & FORMAT) === BLOCK_DEVICE || !isPortableDevice(major, minor);

/**
 * CRIU's numbers for the way in which a deleted file is restored: 0 from another name that it still has, 1
 * from the dump, 2 as a file in /proc of a process that has ended.
 */
const Remade = { asLink: 0, asProcess: 2 } as const;

/** CRIU's numbers for the container's own terminals, and for /dev/tty. */
const TERMINALS = new Set([1, 4]);

export function checkFiles(image: Image, own: KernelIds, rules: HostRules, lookAt: LookAt): void {
  const files = image.files.get("") ?? [];
  const mounts = new Map([...image.mountpoints.values()].flat().map((mount) => [mount.id, mount]));
  const provided = providedAmong(image.mountpoints.get(String(own.mnt)) ?? []);
  const places = new Map<number | undefined, Place>();
  for (const file of files) {
    checkFile(file, own, rules);
    if (file.regular === undefined) continue;
    const { isExternal, mode = 0, mount, name = "" } = file.regular;
    if (!isPlain(name)) refuse(`an open file has the invalid path '${name}'`);
    if ((isExternal ?? 0) !== 0) refuse(`'${name}' is open, but exists only on its source host`);
    if (mount !== undefined && mount !== -1 && !mounts.has(mount))
      refuse(`'${name}' is open on an unknown mount`);
    const on = mounts.get(mount);
    places.set(file.id, { name, origins: () => (on === undefined ? [name] : originsOf(name, on, provided)) });
    if (isDevice(mode)) {
      const device = lookAt(name);
      if (device !== undefined && isForeign(mode, device))
        refuse(`the device '${name}' is open, which containers may not use`);
    }
  }
  for (const { type } of image["tty-info"].get("") ?? [])
    if (!TERMINALS.has(type ?? 0)) refuse("a terminal of the host is open");
  checkDeleted(image, places, lookAt);
}

const isDevice = (mode: number): boolean => [CHARACTER_DEVICE, BLOCK_DEVICE].includes(mode & FORMAT);

function checkFile(file: OpenFile, own: KernelIds, { capabilities }: HostRules): void {
  for (const kind of FOREIGN_KINDS) if (file[kind] !== undefined) refuse(`it has ${FOREIGN[kind]}`);
  if (!capabilities.has(NET_RAW)) {
    if (file.internet?.type === SOCK_RAW) refuse("it has a raw socket without CAP_NET_RAW");
    if (file.packet !== undefined) refuse("it has a packet socket without CAP_NET_RAW");
  }
  if (file.packet?.receiveRing !== undefined || file.packet?.sendRing !== undefined)
    refuse("it has a packet socket with a ring buffer");
  if (((file.unix?.origin ?? 0) & ~OUTSIDE) !== 0) refuse("it has a unix socket of the host");
  for (const socket of [file.internet, file.unix, file.netlink, file.packet])
    if (socket?.network !== undefined && socket.network !== own.net)
      refuse("it has a socket of another network namespace");
  if (file.namespace !== undefined && !Object.values(own).includes(file.namespace.id))
    refuse("it has a namespace open that is not its own");
}

/**
 * Checks deleted files that are still open. CRIU creates such a file under its name and removes it again, in
 * a process with the host's root folder. A symbolic link on the way would lead to files of the host.
 */
function checkDeleted(image: Image, places: ReadonlyMap<number | undefined, Place>, lookAt: LookAt): void {
  for (const { file, kind, source } of image["remap-fpath"].get("") ?? []) {
    if (kind === undefined || kind > Remade.asProcess)
      refuse("a deleted file would be restored in an unknown way");
    for (const id of kind === Remade.asLink ? [file, source] : [file]) {
      const { name, origins } = places.get(id) ?? refuse("a deleted file is listed that is not open");
      for (const path of kind === Remade.asProcess ? [name] : origins())
        for (const folder of foldersAbove(path))
          if (lookAt(folder)?.isLink === true)
            refuse(`'${name}' is open and deleted, and '${folder}' is a symbolic link`);
    }
  }
  for (const [{ device = 0, mode = 0 } = {}] of image["ghost-file"].values())
    if (isDevice(mode) && isForeign(mode, splitDeviceNumber(BigInt(device))))
      refuse("a deleted device file is open, which containers may not use");
}

interface Place {
  readonly name: string;
  readonly origins: () => readonly string[];
}

/** Returns the paths at which `LookAt` sees a file that is open on this mount. */
function originsOf(name: string, mount: MountEntry, provided: readonly MountEntry[]): string[] {
  const hidden = (): never => refuse(`'${name}' is open and deleted in a folder that cannot be checked`);
  const inMount = pathBelow(mount.path, name) ?? hidden();
  const origins = provided.filter(({ device }) => device === mount.device);
  if (origins.length === 0 && inMount.lastIndexOf("/") > 0) hidden();
  return origins.flatMap((origin) => {
    const inOrigin = pathBelow(origin.root, mount.root);
    if (inOrigin === undefined) return [];
    const path = join(origin.path ?? "/", inOrigin, inMount);
    const isCovered = provided.some(
      (other) => Boolean(pathBelow(origin.path, other.path)) && pathBelow(other.path, path) !== undefined,
    );
    return isCovered ? hidden() : path;
  });
}

/** Says where the files of each container are on this host. */

import type { AgentConfig } from "../../config.ts";
import { layerParentIn } from "../../disks/quota-disk.ts";

export interface ContainerPaths {
  /** Folder for everything that is not data. Only root can read it. */
  readonly dir: string;
  readonly record: string;
  readonly bundle: string;
  readonly rootfs: string;
  /** Host folders of the container's /dev and /dev/shm; see memory-mounts.ts. */
  readonly dev: string;
  readonly shm: string;
  /** Folder that holds the container's other tmpfs mounts. */
  readonly tmpfs: string;
  /** On cgroup v1, the folder with a mount point for each controller that the container sees. */
  readonly cgroupMounts: string;
  /** These four exist only for system containers; see ../guest. */
  readonly userNamespace: string;
  /** An isolated container has this second user namespace, which no process enters; see `storedMapOf`. */
  readonly storedNamespace: string;
  readonly timeNamespace: string;
  readonly mappedLayers: string;
  readonly staging: string;
  readonly log: string;
  /** File with the names of the output pipes; see output-names.ts. */
  readonly outputNames: string;
  /** File with its boot id; see boot-id.ts. */
  readonly bootId: string;
  /** File with the TCP connections of a sleeper; see ../network/sleeper-connections.ts. */
  readonly sleeperConnections: string;
  /** File with the connections whose clients wait; see ../network/waiting-clients.ts. */
  readonly openRequests: string;
  readonly data: string;
  /** Folder with the sealed files of a sleeper; see agent/sleep/sleep-files.ts. */
  readonly sleep: string;
  /** These two paths change when the container gets a disk quota. The folders stay empty if it has a volume at "/". */
  readonly upper: string;
  readonly work: string;
  /** Root file system of the placeholder, whose cgroups and runc state a restored container takes over. */
  readonly placeholderRootfs: string;
  /** This folder has the placeholder's writable layer, and the work folder of its overlay. */
  readonly placeholderLayer: string;
  /**
   * Folder for a dump. A tmpfs is mounted there while it holds one, because memory pages must not reach a
   * disk unencrypted.
   */
  readonly images: string;
  /** File that names the pager, the process that fills a restored container's memory. */
  readonly lazyPages: string;
  /** Relative to the folder in which CgroupTree puts containers. */
  readonly cgroup: string;
}

/** The cgroup above those of all containers, relative to the folder in which CgroupTree puts containers. */
export const CONTAINERS_CGROUP = "godwit";

export function containerPaths(config: AgentConfig, containerId: string): ContainerPaths {
  const dir = `${config.stateDir}/containers/${containerId}`;
  const data = `${config.dataDir}/containers/${containerId}`;
  return {
    dir,
    record: `${dir}/record.json`,
    bundle: `${dir}/bundle`,
    rootfs: `${dir}/root`,
    dev: `${dir}/dev`,
    shm: `${dir}/shm`,
    tmpfs: `${dir}/tmpfs`,
    cgroupMounts: `${dir}/cgroups`,
    userNamespace: `${dir}/user-namespace`,
    storedNamespace: `${dir}/stored-namespace`,
    timeNamespace: `${dir}/time-namespace`,
    mappedLayers: `${dir}/layers`,
    staging: `/run/godwit-guests/${containerId}`,
    log: `${dir}/log`,
    outputNames: `${dir}/output-pipes.json`,
    bootId: `${dir}/boot-id`,
    sleeperConnections: `${data}/sleep/connections.json`,
    openRequests: `${dir}/open-requests.json`,
    data,
    sleep: `${data}/sleep`,
    get upper() {
      return `${layerParentIn(data)}/upper`;
    },
    get work() {
      return `${layerParentIn(data)}/work`;
    },
    placeholderRootfs: `${dir}/placeholder`,
    placeholderLayer: `${data}/placeholder`,
    images: `${dir}/images`,
    lazyPages: `${dir}/lazy-pages.json`,
    cgroup: `${CONTAINERS_CGROUP}/${containerId}`,
  };
}

/** Returns the host's folder that is bound into the container for this entry of its spec's `volumes`. */
export const volumeFolder = ({ dir }: ContainerPaths, index: number): string => `${dir}/volume-${index}`;

/** Returns the host path that is bound into the container for a mount: its volume's folder, or its subpath. */
export const mountSource = (
  paths: ContainerPaths,
  { subpath }: { readonly subpath?: string | undefined },
  index: number,
): string => `${volumeFolder(paths, index)}${subpath === undefined ? "" : "-subpath"}`;

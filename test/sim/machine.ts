/** A simulated host, with its disk and its kernel. */

import type { HostLeaving, LeavingMemo } from "../../agent/leaving/host-leaving.ts";
import type { ContainerRecord, InitProcess } from "../../agent/model/record.ts";
import type { Hold } from "../../agent/model/volume-tolerance.ts";
import type { Standstill } from "../../proto/gen/godwit/v1/log.ts";
import type { SimSleeperLink } from "./sleep/link.ts";
import { VolumeDisk } from "./storage/disks.ts";
import type { Process } from "./world.ts";

/** The processes of one container on one host. */
export interface Copy {
  readonly containerId: string;
  readonly init: InitProcess;
  /**
   * Identifies one life of the container's memory, on any host. 0 means that the container has not run yet.
   */
  life: number;
  /** "held": built or restored, without having run a single instruction. */
  state: "running" | "frozen" | "held";
  /** True if CRIU built this copy, which then dies with CRIU and the agent. */
  readonly byCriu: boolean;
  /**
   * The copy was stopped before its first instruction when its host's lease ended, and continues only when
   * the agent says so.
   */
  isHeldBack: boolean;
  /** CPU time that its processes have used until `usedUntilMs`, in µs. */
  usedUsec: number;
  usedUntilMs: number;
  /** After a post-copy: number of pieces of memory that are still on the source. */
  lacking: number;
  /**
   * Continues a start that was interrupted because the host or the copy was frozen. Called as soon as neither
   * is.
   */
  onOpen?: (() => void) | undefined;
  /** Called when the CRIU of this copy is killed, and the copy with it. */
  onCriuDeath?: () => void;
  /** A copy that was restored from a sleep has this until it runs; see SleepFiles. */
  moment?: number | undefined;
}

/** A dump that this host received from a source. */
export interface ReceivedImage {
  readonly migrationId: string;
  readonly life: number;
  /** For a post-copy: number of missing pieces of memory. */
  readonly lacking: number;
  /** True once CRIU has been told to let the container run. It will do so whatever happens to the agent. */
  resumes: boolean;
  /** True if this host can never restore the dump. Undefined means that it has not been tried. */
  isSpoilt?: boolean;
  /** The dump of a wake has this; see SleepFiles. */
  readonly moment?: number;
}

/** The sealed memory of a sleeping container. */
export interface SleepFiles {
  readonly life: number;
  /** The container had begun or continued to run this often when it was saved. Any later run outdates the files. */
  readonly moment: number;
  readonly holds: readonly Hold[];
  /** This container has since run with a volume in a way that these holds exclude. */
  disturbedBy?: string;
  /** Counts the failed wakes that the agent may blame on the files. */
  failures: number;
}

/**
 * Returns the machine's stream key. Machines that used the same name one after another have different keys.
 */
export const keyOf = ({ generation, name }: Pick<Machine, "generation" | "name">): Buffer =>
  Buffer.alloc(32, name.charCodeAt(name.length - 1) + 16 * generation);

export class Machine {
  readonly name: string;
  readonly memoryBytes: number;
  readonly cpuMillis: number;
  incarnation: string;
  isUp = true;
  /** True while the host's lease has ended. Nothing runs here then, whatever the state of the copies is. */
  isFenced = false;
  /** Time when the fence closes; Infinity means never. The fence works even without an agent. */
  fencedFromMs = Infinity;
  /** True if a leader or the voters have allowed this host to run containers since it booted. */
  isLeased = false;
  closedSinceMs = 0;
  /** The promises that the host has made about the leases of others, and the boot in which it wrote them. */
  leaseFile: { readonly text: string; readonly boot: number } | undefined;
  /** Hosts that this one may ask and that may ask it. They are also stored in a file. */
  peers: ReadonlySet<string> = new Set();
  /** Periods in which the fence had frozen containers, by id, until they are in the log. */
  readonly standstills = new Map<string, Standstill>();
  /** The agent saves all containers for a shutdown. Undefined while none runs. */
  saveAll: (() => Promise<unknown>) | undefined;
  /** Called when the fence has closed, while an agent listens. */
  onFenced: (() => void) | undefined;
  boots = 1;
  /** The last incarnation that has shut down with nothing running. */
  retired: string | undefined;
  /** Number of earlier machines with the same name. */
  generation = 0;
  /** Files with the containers' records. */
  readonly records = new Map<string, string>();
  /** For each container, the number of the set of files in its writable layer. */
  readonly files = new Map<string, number>();
  readonly volumes = new VolumeDisk();
  readonly copies = new Map<string, Copy>();
  readonly images = new Map<string, ReceivedImage>();
  readonly sleeps = new Map<string, SleepFiles>();
  /** The agent holds the packets of these sleepers. */
  readonly links = new Map<string, SimSleeperLink>();
  /** Ids of kept checkpoints of other hosts' containers. */
  readonly kept = new Set<string>();
  /** Ids of checkpoints that were begun here and are still ordered. */
  readonly spool = new Set<string>();
  /** True while nothing can be written. Existing files can still be read and removed. */
  isDiskFull = false;
  /** Time when the machine last came back with another disk. */
  diskSinceMs = 0;
  /** Containers, with their epochs, that could not be restored from a checkpoint here. */
  readonly failedRestores = new Set<string>();
  /** Exits that the shim has recorded. */
  readonly exits = new Map<string, { readonly initPid: number; readonly code: number }>();
  /** Called when a container's first process ends, while an agent listens. */
  onExit: ((containerId: string, initPid: number, code: number) => void) | undefined;
  agent: Process | undefined;
  /** The part of the newest agent that knows of shutdowns, and its file. */
  leaving:
    | {
        readonly leaving: HostLeaving;
        readonly agent: Process | undefined;
        readonly stops: (id: string) => boolean;
      }
    | undefined;
  leavingMemo: LeavingMemo | undefined;
  /** The agent's thread that keeps the lease, which continues while the agent is busy. */
  leaseThread: Process | undefined;
  #nextPid = 100;

  constructor(name: string, incarnation: string, size: { memoryBytes: number; cpuMillis: number }) {
    this.name = name;
    this.incarnation = incarnation;
    this.memoryBytes = size.memoryBytes;
    this.cpuMillis = size.cpuMillis;
  }
  /** @throws The error of a write to a full disk, if the disk is full. */
  writes(): void {
    if (!this.isDiskFull) return;
    throw Object.assign(new Error("ENOSPC: no space left on device, write"), { code: "ENOSPC" });
  }
  /** Identifies the machine and its boot. */
  get bootedAs(): string {
    return `${this.incarnation}-${this.boots}`;
  }
  newInit(): InitProcess {
    return { pid: (this.#nextPid += 1), startTicks: this.#nextPid };
  }
  record(
    containerId: string,
  ): Pick<ContainerRecord, "epoch" | "paused" | "restartGeneration" | "status"> | undefined {
    const text = this.records.get(containerId);
    return text === undefined ? undefined : (JSON.parse(text) as ContainerRecord);
  }
}

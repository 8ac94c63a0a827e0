/** Builds the picture of a node that the leader has from its full reports and the differences between them. */

import type { ObservedAllocation, Report, Usage } from "../../proto/gen/godwit/v1/agent.ts";
import type { CheckpointReport } from "../../proto/gen/godwit/v1/checkpoint.ts";
import type { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";

export interface NodeSeen {
  /** The parts that every report contains. */
  readonly report: Pick<
    Report,
    "fenceClosed" | "fenceFault" | "fenceMs" | "load" | "networkFault" | "oldNatsRights" | "standstills"
  > &
    Pick<Report, "certificateExpiresAtMs" | "entryId" | "hasJustBooted" | "leaving" | "translated"> & {
      /** The host is up, but its agent has not reported for longer than a lease and follows no orders. */
      readonly isMuted?: true;
      readonly encryptionTrial?: Report["encryptionTrial"];
      readonly replicas?: Report["replicas"];
      readonly volumeMoves?: Report["volumeMoves"];
      readonly volumeFaults?: Report["volumeFaults"];
      readonly readOnlyVolumes?: readonly string[];
      readonly silentStorages?: readonly string[];
    };
  /** When the oldest connection of `report.translated` has begun, by the leader's clock. Undefined: not known. */
  readonly translatedSinceMs?: number | undefined;
  readonly info: NodeInfo | undefined;
  /** Reported containers by id. */
  readonly allocations: ReadonlyMap<string, ObservedAllocation>;
  /** The warnings among them, by container. They are few, and `status` should not have to search for them. */
  readonly warnings?: ReadonlyMap<string, string>;
  /**
   * Whether the node had taken in its present Desired when it reported. If so, a container that it does not
   * list is not there.
   */
  readonly current: boolean;
  /** Digests of the images that are unpacked on the node. */
  readonly images: ReadonlySet<string>;
  readonly checkpoints: ReadonlyMap<string, CheckpointReport>;
  /**
   * Ids of containers whose reported state may not be in the log yet. The planner removes those that it finds
   * to be up to date.
   */
  readonly open: Set<string>;
}

/** The changes that one report has brought. */
export interface News {
  /** Containers that the report describes in full. */
  readonly listed: readonly ObservedAllocation[];
  /** Containers whose resource use the report contains. */
  readonly used: readonly ObservedAllocation[];
  /** Ids of containers that are no longer on the node. */
  readonly gone: readonly string[];
}

/** Upper limit for slot numbers. Agents use small ones, so a larger one is not an agent's and is ignored. */
const MAX_SLOTS = 1_000_000;
const NONE: never[] = [];

/** Identifies a report by the agent's session and the number within it. */
export interface Place {
  readonly incarnation: string;
  readonly session: number;
  readonly number: number;
}

export class NodePicture implements NodeSeen {
  report: NodeSeen["report"] = {
    load: undefined,
    fenceFault: "",
    fenceClosed: false,
    oldNatsRights: false,
    standstills: [],
  };
  translatedSinceMs: number | undefined;
  info: NodeInfo | undefined;
  current = false;
  place: Place = { incarnation: "", session: 0, number: 0 };
  images: ReadonlySet<string> = new Set<string>();
  readonly allocations = new Map<string, ObservedAllocation>();
  readonly checkpoints = new Map<string, CheckpointReport>();
  readonly warnings = new Map<string, string>();
  readonly open = new Set<string>();
  /** Containers by the slot numbers of the agent's present session. */
  #slots: (ObservedAllocation | undefined)[] = [];

  /** Whether the report can be applied to what is known here. */
  continues({ base, incarnation, number, session }: Report): boolean {
    const { place } = this;
    return (
      incarnation === place.incarnation && session === place.session && base <= place.number && base < number
    );
  }
  /** Whether this report or a later one has already been taken in. */
  hasSeen({ incarnation, number, session }: Report): boolean {
    const { place } = this;
    return (
      number !== 0 && incarnation === place.incarnation && session === place.session && number <= place.number
    );
  }
  hasNewerAgent({ incarnation, number, session }: Report): boolean {
    return number !== 0 && incarnation === this.place.incarnation && session < this.place.session;
  }

  /** Takes in a report that is full or continues what is known. */
  take(report: Report, current: boolean): News {
    const {
      fenceClosed,
      fenceFault,
      fenceMs,
      incarnation,
      load,
      networkFault = "",
      number,
      oldNatsRights,
      session,
      standstills,
    } = report;
    this.place = { incarnation, session, number };
    this.current = current;
    this.report = {
      load,
      fenceFault,
      fenceClosed,
      standstills,
      networkFault,
      oldNatsRights,
      ...(fenceMs === undefined ? {} : { fenceMs }),
      ...(report.certificateExpiresAtMs === undefined
        ? {}
        : { certificateExpiresAtMs: report.certificateExpiresAtMs }),
      ...(report.entryId === undefined ? {} : { entryId: report.entryId }),
      ...(report.encryptionTrial && { encryptionTrial: report.encryptionTrial }),
      ...(report.leaving === undefined ? {} : { leaving: report.leaving }),
      ...(report.hasJustBooted === true && { hasJustBooted: true }),
      ...(report.translated === undefined ? {} : { translated: report.translated }),
      ...(report.replicas.length === 0 ? {} : { replicas: report.replicas }),
      ...(report.volumeMoves.length === 0 ? {} : { volumeMoves: report.volumeMoves }),
      ...(report.volumeFaults.length === 0 ? {} : { volumeFaults: report.volumeFaults }),
      ...(report.readOnlyVolumes.length === 0 ? {} : { readOnlyVolumes: report.readOnlyVolumes }),
      ...(report.silentStorages.length === 0 ? {} : { silentStorages: report.silentStorages }),
    };
    if (report.info !== undefined) this.info = report.info;
    const isFull = report.base === 0;
    if (isFull || report.imagesChanged) this.images = new Set(report.images);
    if (isFull) this.checkpoints.clear();
    for (const id of report.removedCheckpoints) this.checkpoints.delete(id);
    for (const one of report.checkpoints)
      if (!isFull || !this.checkpoints.has(one.id)) this.checkpoints.set(one.id, one);
    const gone = isFull ? this.#startAnew(report) : report.removedAllocations;
    for (const id of gone) this.#drop(id);
    for (const one of report.allocations) this.#list(one);
    return { listed: report.allocations, used: this.#use(report), gone };
  }

  #startAnew({ allocations }: Report): string[] {
    this.#slots = [];
    const listed = new Set(allocations.map(({ containerId }) => containerId));
    return [...this.allocations.keys()].filter((id) => !listed.has(id));
  }
  #drop(id: string): void {
    const slot = this.allocations.get(id)?.slot ?? 0;
    if (this.#slots[slot]?.containerId === id) this.#slots[slot] = undefined;
    this.allocations.delete(id);
    this.warnings.delete(id);
    this.open.add(id);
  }
  #list(observed: ObservedAllocation): void {
    const { blockers, containerId, needs, slot } = observed;
    // Share one empty array: there are a great many containers, and most have neither blockers nor needs.
    if (blockers.length === 0) observed.blockers = NONE;
    if (needs.length === 0) observed.needs = NONE;
    this.allocations.set(containerId, observed);
    if (observed.warning) this.warnings.set(containerId, observed.warning);
    else this.warnings.delete(containerId);
    this.open.add(containerId);
    if (slot > 0 && slot < MAX_SLOTS) this.#slots[slot] = observed;
  }
  #use({ steady, usages }: Report): ObservedAllocation[] {
    const used: ObservedAllocation[] = [];
    for (const usage of usages) {
      const observed = this.#slots[usage.slot];
      if (observed === undefined) continue;
      apply(observed, usage);
      used.push(observed);
    }
    for (const slot of steady) {
      const observed = this.#slots[slot];
      if (observed !== undefined) used.push(observed);
    }
    return used;
  }
}

const apply = (observed: ObservedAllocation, usage: Usage): void => {
  observed.memoryBytes = usage.memoryBytes;
  observed.cpuUsageUsec = usage.cpuUsageUsec;
  observed.pids = usage.pids;
  observed.readBytes = usage.readBytes;
  observed.writtenBytes = usage.writtenBytes;
  observed.receivedBytes = usage.receivedBytes;
  observed.sentBytes = usage.sentBytes;
  observed.pressure = usage.pressure;
  observed.healthOutput = usage.healthOutput;
  observed.memoryKills = usage.memoryKills;
  observed.diskUsedBytes = usage.diskUsedBytes;
  observed.residentBytes = usage.residentBytes;
};

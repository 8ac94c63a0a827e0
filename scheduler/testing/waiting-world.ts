/** A BalanceWorld whose containers wait for CPUs and disks, report that as pressure, and are killed when memory runs out. */

import { cpuWeightOf } from "../../proto/contract/rates.ts";
import { Load, ObservedAllocation } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { BalanceWorld, STEP_MS } from "./balance-world.ts";
import { averaged, waitingTasks } from "./cpu-queue.ts";
import { MIB, sampleNode } from "./sample.ts";

/** The containers of a node are killed when they have more than this together. */
const ROOM_MIB = 900;
/** A request to a disk takes this many times as long when something keeps the disk busy. */
const MAX_DISK_STRETCH = 50;

type Script = number | ((atMs: number) => number);
const at = (script: Script, atMs: number): number => (typeof script === "number" ? script : script(atMs));

export interface Needs {
  readonly cpuMillis?: Script;
  /** Share of a disk's time. */
  readonly disk?: Script;
  readonly residentMib?: Script;
  readonly cacheMib?: Script;
}

/** The counters and averages of a cgroup. */
const newCgroup = () => ({ usec: 0, bytes: 0, cpuPercent: 0, ioPercent: 0 });

export class WaitingWorld extends BalanceWorld {
  /** Nodes whose containers have exceeded their room. */
  readonly killers = new Set<string>();
  readonly #needs = new Map<string, Needs>();
  readonly #cgroups = new Map<string, ReturnType<typeof newCgroup>>();

  add(name: string, node: string, needs: Needs, spec: Partial<ContainerSpec> = {}): void {
    this.run(name, node, (atMs) => at(needs.cpuMillis ?? 0, atMs), { spec });
    this.#needs.set(name, needs);
  }

  namesOn(node: string): string[] {
    return [...this.guests.keys()].filter((name) => this.nodeOf(name) === node);
  }

  #cgroup(path: string): ReturnType<typeof newCgroup> {
    const cgroup = this.#cgroups.get(path) ?? newCgroup();
    this.#cgroups.set(path, cgroup);
    return cgroup;
  }

  protected override report(): void {
    for (const node of Object.keys(this.cluster.state.nodes)) this.#reportOf(node);
  }

  #reportOf(node: string): void {
    const info = sampleNode(node);
    const cores = info.cpuMillis / 1_000;
    const need = (name: string, kind: keyof Needs): number =>
      at(this.#needs.get(name)?.[kind] ?? 0, this.atMs);
    const weightOf = (name: string): number =>
      cpuWeightOf(this.cluster.state.containers[this.guests.get(name)?.id ?? ""]?.spec?.limits?.cpuWeight);
    const names = this.namesOn(node).sort(
      (a, b) => need(a, "cpuMillis") / weightOf(a) - need(b, "cpuMillis") / weightOf(b),
    );
    let leftWeight = names.reduce((all, name) => all + weightOf(name), 0);
    const sum = (kind: keyof Needs): number => names.reduce((all, name) => all + need(name, kind), 0);
    const waiting = waitingTasks(sum("cpuMillis") / 1_000, cores);
    if (sum("residentMib") > ROOM_MIB) this.killers.add(node);
    let leftMillis = info.cpuMillis;
    const allocations = names.map((name) => {
      const id = this.guests.get(name)?.id ?? "";
      const epoch = this.cluster.state.containers[id]?.allocation?.epoch ?? 0;
      const cgroup = this.#cgroup(`${name} ${epoch}`);
      // The kernel shares the CPU fairly: the containers that want least get all that they want.
      const millis = Math.min(need(name, "cpuMillis"), (leftMillis * weightOf(name)) / leftWeight);
      leftWeight -= weightOf(name);
      leftMillis -= millis;
      const disk = need(name, "disk");
      const stretch = 1 / Math.max(1 / MAX_DISK_STRETCH, 1 - (sum("disk") - disk));
      cgroup.usec += millis * STEP_MS;
      cgroup.bytes += Math.round((100 * MIB * disk) / Math.max(1, sum("disk")));
      cgroup.cpuPercent = averaged(
        cgroup.cpuPercent,
        (waiting * need(name, "cpuMillis")) / (sum("cpuMillis") || 1),
        STEP_MS,
      );
      cgroup.ioPercent = averaged(cgroup.ioPercent, disk * stretch, STEP_MS);
      return ObservedAllocation.fromPartial({
        containerId: id,
        epoch,
        state: AllocationState.RUNNING,
        residentBytes: need(name, "residentMib") * MIB,
        memoryBytes: (need(name, "residentMib") + need(name, "cacheMib")) * MIB,
        cpuUsageUsec: cgroup.usec,
        writtenBytes: cgroup.bytes,
        pressure: { cpuSome: { avg10: cgroup.cpuPercent }, ioSome: { avg10: cgroup.ioPercent } },
      });
    });
    const all = this.#cgroup(node);
    all.cpuPercent = averaged(all.cpuPercent, waiting / cores, STEP_MS);
    const load = Load.fromPartial({
      measuredAtMs: this.drive.atMs,
      memoryRoomBytes: ROOM_MIB * MIB,
      pressure: { cpuSome: { avg10: all.cpuPercent } },
    });
    this.book.accept(
      this.cluster,
      node,
      { info, load, ...this.observed.report(node, allocations) },
      this.drive.atMs,
    );
  }
}

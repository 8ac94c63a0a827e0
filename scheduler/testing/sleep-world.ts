/** A cluster whose nodes know sleep. Tests say what hosts report, and run the leader's rounds. */

import { type DesiredAllocation, ObservedAllocation } from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, type Command } from "../../proto/gen/godwit/v1/log.ts";
import { Asleep, type SleepReport } from "../../proto/gen/godwit/v1/sleep.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "../state/command.ts";
import { desiredAllocation } from "../plan/desired.ts";
import { reconcile } from "../plan/reconcile.ts";
import { eventsOf } from "../operations/events.ts";
import { Drive, idOf } from "./drive.ts";
import { FakeObservedCluster } from "./fake-observed-cluster.ts";
import { memoryLimit, MIB, sampleNode } from "./sample.ts";

export class SleepWorld extends Drive {
  readonly observed = new FakeObservedCluster();
  /** Lists the events of all rounds, as "kind subject". */
  readonly events: string[] = [];
  readonly #reported = new Map<string, Map<number, ObservedAllocation>>();
  #nextId = 900;

  /** Each node has 1,024 MiB. */
  constructor(...nodes: string[]) {
    super();
    for (const name of nodes) {
      const info = sampleNode(name);
      this.must(command("nodeJoined", { info, incarnation: "i" }));
      this.observed.report(name, []);
    }
    this.round();
  }

  start(number: number, node: string, mib: number, spec: Partial<ContainerSpec> = {}): void {
    this.run(number, `c${number}`, node, { ...memoryLimit(mib), ...spec });
    this.says(number, AllocationState.RUNNING);
  }

  /** The container's node reports it in this state. */
  says(number: number, state: AllocationState, sleep?: Partial<SleepReport>): void {
    const { epoch = 0, node = "" } = this.container(number).allocation ?? {};
    const all = this.#reported.get(node) ?? new Map<number, ObservedAllocation>();
    all.set(number, ObservedAllocation.create({ containerId: idOf(number), epoch, state, sleep }));
    this.#reported.set(node, all);
    this.observed.report(node, [...all.values()]);
  }

  /** Reports the container as asleep, and runs a round. */
  sleeps(number: number, asleep: Partial<Asleep> = {}, rest: Partial<SleepReport> = {}): void {
    const described = Asleep.create({ sinceMs: 5, memoryBytes: 10 * MIB, diskBytes: MIB, ...asleep });
    this.says(number, AllocationState.ASLEEP, { asleep: described, ...rest });
    this.round();
  }

  /** Plans one round, applies it, and returns its commands. */
  round(): Command["command"][] {
    const commands = reconcile(this.cluster, this.observed, {
      leaseMs: 15_000,
      nowMs: this.atMs,
      newId: () => idOf((this.#nextId += 1)),
      newKey: () => Buffer.alloc(32, 1),
    });
    for (const one of commands) {
      this.events.push(...eventsOf(this.cluster, one).map(({ kind, subject }) => `${kind} ${subject}`));
      this.must(one);
    }
    return commands.map((one) => one.command);
  }

  orders(number: number, node: string): DesiredAllocation | undefined {
    return desiredAllocation(this.cluster, this.observed, node, idOf(number));
  }

  ask(number: number, wake: boolean): string | undefined {
    return this.try(command("sleepRequested", { containerId: idOf(number), wake }))?.message;
  }

  /** Makes the node lost and fenced. */
  lose(node: string): void {
    this.must(command("nodeFenceSet", { node, fenceMs: 1, fault: "" }));
    this.observed.leases.set(node, 0);
    this.round();
    this.round();
  }
}

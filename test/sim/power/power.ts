/**
 * Lets a cluster save power: plays the commands that switch its hosts, and the operators who change the settings. It
 * checks what each "off" hits, that the cluster comes to rest, and that no container waits for a host that is off.
 */

import { DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { BalancePolicy, BalanceSettings } from "../../../proto/gen/godwit/v1/spec.ts";
import type { PowerSwitch } from "../../../scheduler/mod.ts";
import type { SimCluster } from "../cluster.ts";
import type { Machine } from "../machine.ts";
import type { Operator } from "../operator.ts";
import type { Random } from "../random.ts";
import { silent } from "../silent.ts";
import { isOff, whatNeeds } from "./rules.ts";

/** The simulated schedulers count as running on this host. */
export const CONTROL_HOST = "n1";
/** The cluster is at rest when no command has run for this long. */
const QUIET_MS = 45_000;
const AT_REST_WITHIN_MS = 600_000;

/** A command that hangs, or whose failure is only apparent, may switch the host all the same. */
const BEHAVIOURS = ["fails", "fails but works", "hangs", "hangs but works", "is ignored"] as const;

export class SimPower implements PowerSwitch {
  readonly commandMs = 3_000;
  readonly offMs = 12_000;
  /** These machines come on only by a command, or by hand. */
  readonly switchedOff = new Set<Machine>();
  readonly #cluster: SimCluster;
  readonly #random: Random;
  #faultShare: number;
  #lastCommandMs = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#random = cluster.world.random.fork("power");
    this.#faultShare = this.#random.pick([0, 0.2, 0.5]);
  }

  /** A host that has booted may have to wait until its earlier lease has ended. */
  get onMs(): number {
    return 5_000 + 3 * this.#cluster.leaseMs;
  }

  run(action: "on" | "off", node: string, leftMs: () => number): Promise<void> {
    const { kernel, world } = this.#cluster;
    const [random, machine, mostMs] = [this.#random, kernel.machines.get(node), leftMs()];
    if (machine === undefined || mostMs <= 0)
      throw new Error(`"${action}" for ${node} should not have been run`);
    const behaviour = random.chance(this.#faultShare) ? random.pick(BEHAVIOURS) : "works";
    world.trace(`the command "${action}" for ${node} ${behaviour}`);
    this.#cluster.count(`command ${action} ${behaviour}`);
    this.#lastCommandMs = world.nowMs;
    const takesMs = behaviour.startsWith("hangs") ? mostMs : random.between(0, mostMs);
    // The effect does not belong to the leader's process, and so outlives it.
    if (behaviour.endsWith("works") && action === "on")
      world.after(takesMs, undefined, () => this.#switchOn(machine));
    else if (behaviour.endsWith("works"))
      world.after(takesMs + random.pick([0, 0.5, 1]) * this.offMs, undefined, () => this.#switchOff(machine));
    return new Promise((resolve, reject) => {
      const succeeds = behaviour === "works" || behaviour === "is ignored";
      world.after(takesMs, world.current, () =>
        succeeds ? resolve() : reject(new Error(`it ${behaviour}`)),
      );
    });
  }

  #switchOff(machine: Machine): void {
    const cluster = this.#cluster;
    const { name, records } = machine;
    const { state } = cluster.referee;
    const harm =
      (name === CONTROL_HOST ? "is a control machine" : undefined) ??
      (isOff(state.nodes[name]) ? undefined : "is in service") ??
      whatNeeds(state, name) ??
      (records.size > 0 ? "has the files of a container" : undefined);
    if (harm !== undefined) cluster.world.violated(`"off" hits ${name}, which ${harm}`);
    cluster.count("host switched off");
    this.switchedOff.add(machine);
    cluster.powerOff(machine);
  }

  #switchOn(machine: Machine): void {
    if (this.switchedOff.delete(machine)) this.#cluster.count("host switched on");
    this.#cluster.powerOn(machine, false);
  }

  #set(operator: Operator, savePower: boolean): void {
    const random = this.#random;
    const settings = {
      ...{ policy: BalancePolicy.AUTO, savePower, roundMs: 1_000, holdRounds: 2, smoothingMs: 1_000 },
      ...{ spareHosts: random.pick([0, 0, 1]), lowForMs: random.pick([1_000, 3_000]) },
    };
    operator.ask("save power", () =>
      silent((scheduler) =>
        scheduler.balancing.set(BalanceSettings.fromPartial(settings), Object.keys(settings)),
      ),
    );
  }

  begin(operator: Operator, untilMs: number): void {
    const { machines, world } = this.#cluster;
    const random = this.#random;
    const next = (): void => {
      if (world.nowMs > untilMs) return;
      world.after(random.between(0, 10_000), undefined, next);
      const machine = random.pick(machines);
      const node = machine.name;
      const what = random.pick(["set", "set", "uncordon", "uncordon", "wake", "exempt", "button"] as const);
      const exempt = what === "exempt" ? random.chance(0.3) : undefined;
      if (what === "set") this.#set(operator, random.chance(0.9));
      else if (what === "button") this.#switchOn(machine);
      else if (what === "uncordon")
        operator.ask(what, () => silent(({ nodes }) => nodes.setSchedulable(node, true)));
      else
        operator.ask(what, () => silent(({ power }) => power.set({ node, exempt, wake: what === "wake" })));
    };
    world.after(3_000, undefined, () => this.#set(operator, true));
    next();
  }

  async #keepSetting(operator: Operator, savePower: boolean): Promise<void> {
    const { referee, world } = this.#cluster;
    const settings = (): Partial<BalanceSettings> => referee.state.balancing?.settings ?? {};
    const untilMs = world.nowMs + AT_REST_WITHIN_MS;
    while (settings().savePower !== savePower || settings().policy !== BalancePolicy.AUTO) {
      if (world.nowMs > untilMs) world.violated("the settings of power cannot be changed");
      if (world.violation !== undefined) return;
      this.#set(operator, savePower);
      await world.runUntil(world.nowMs + 5_000);
    }
  }

  /**
   * Call this when nothing is broken any more. It lets the cluster come to rest, and then ends saving power. Returns a
   * check for when all hosts are on again.
   */
  async end(operator: Operator): Promise<() => void> {
    const { machines, referee, world } = this.#cluster;
    const untilMs = world.nowMs + AT_REST_WITHIN_MS;
    this.#faultShare = 0;
    this.#lastCommandMs = world.nowMs + this.onMs;
    do {
      await world.runUntil(this.#lastCommandMs + QUIET_MS / 2);
      // Requests that were under way may have changed the settings.
      await this.#keepSetting(operator, true);
      // Nobody else switches on a host whose node was removed.
      for (const machine of machines) if (!isOff(referee.state.nodes[machine.name])) this.#switchOn(machine);
      await world.runUntil(world.nowMs + QUIET_MS);
      if (world.nowMs > untilMs)
        world.violated("hosts are switched off and on without end, under a steady load");
    } while (world.violation === undefined && world.nowMs < this.#lastCommandMs + QUIET_MS);
    const off = machines.filter(({ name }) => isOff(referee.state.nodes[name])).map(({ name }) => name);
    const waiting = Object.values(referee.state.containers)
      .filter(({ allocation, desired }) => allocation === undefined && desired === DesiredState.RUNNING)
      .map(({ id }) => id);
    await this.#keepSetting(operator, false);
    return () => {
      for (const id of waiting) {
        const node = referee.state.containers[id]?.allocation?.node ?? "";
        if (off.includes(node)) world.violated(`${id} waited while ${node}, which takes it, was left off`);
      }
    };
  }
}

/**
 * Runs the rounds of saving power. Between them it keeps the recent load, and the commands that this leader has planned.
 * A new leader begins without either, and so waits before it empties a host. Time and ids are arguments.
 */

import type { Command, Node } from "../../../proto/gen/godwit/v1/log.ts";
import { PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import { BalancePolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { type PowerSettings, powerSettingsOf } from "../../model/power-settings.ts";
import { formatSeconds } from "../../model/quantity.ts";
import { balanceSettingsOf } from "../../state/rules/balancing.ts";
import { switchesHostsOff } from "../../state/rules/power.ts";
import type { Cluster } from "../../state/cluster.ts";
import { isSavingPower, phaseOf } from "../../state/power.ts";
import { frozenBecause } from "../balance/balancer.ts";
import { command } from "../../state/command.ts";
import { type Needs, needsOfCluster, needsOfContainers } from "./needs.ts";
import { growthOf, pack } from "./packing.ts";
import { Peaks } from "./peaks.ts";
import { isOpen, looseItems, neededBy, usedBy, type Zone, zonesOf } from "./room.ts";
import type { Scene } from "./scene.ts";
import { whyNotYet } from "./stays-on.ts";
import { NO_COMMANDS, type PowerAction, stepOf } from "./steps.ts";

export interface PowerOrder {
  readonly node: string;
  readonly action: PowerAction;
  /** Id of the log's entry that allows it. */
  readonly id: string;
  readonly plannedAtMs: number;
}

interface Own extends PowerOrder {
  isTaken: boolean;
  error?: string;
}

/** One more host may be emptied at a time for this many nodes. */
const NODES_PER_DRAIN = 20;
const MAX_REMARKS = 12;

export class PowerPlanner {
  /** This leader's commands, by id. */
  readonly #orders = new Map<string, Own>();
  /** When this leader first saw each present phase, by id. */
  #seenAtMs = new Map<string, number>();
  readonly #peaks = new Map<string, Peaks>();
  /** Number of rounds in a row in which the open hosts were too few. */
  #shortRounds = 0;
  #rounds = 0;
  #lastRoundMs = -Infinity;
  #remarks: readonly string[] = [];

  get remarks(): readonly string[] {
    return this.#remarks.slice(0, MAX_REMARKS);
  }

  /** Returns why this leader's command for the node's present phase has failed. */
  errorOf({ power }: Node): string | undefined {
    return this.#orders.get(power?.id ?? "")?.error;
  }

  /** Returns the power commands that are committed and still match their node's phase, each only once. */
  takeOrders({ state }: Cluster): PowerOrder[] {
    const due = [...this.#orders.values()].filter(
      ({ id, isTaken, node }) => !isTaken && state.nodes[node]?.power?.id === id,
    );
    for (const order of due) order.isTaken = true;
    return due;
  }

  failed({ id }: PowerOrder, error: string): void {
    const order = this.#orders.get(id);
    if (order !== undefined) order.error = error;
  }

  /** Call this for a command that is not run. It is then planned anew. */
  missed({ id }: PowerOrder): void {
    this.#orders.delete(id);
  }

  /** Call this only when the commands of the last call have been applied or have failed. */
  plan(scene: Scene, newId: () => string): Command[] {
    const { cluster, nowMs } = scene;
    const saving = Object.entries(cluster.state.nodes).filter(([, node]) => isSavingPower(node));
    const ids = saving.map(([, { power }]) => power?.id ?? "");
    this.#seenAtMs = new Map(ids.map((id) => [id, this.#seenAtMs.get(id) ?? nowMs]));
    for (const id of this.#orders.keys()) if (!this.#seenAtMs.has(id)) this.#orders.delete(id);
    const { commands = [], isSpare = false, needs } = this.#round(scene, saving, newId) ?? {};
    for (const [name, node] of saving) {
      const present = node.power?.id ?? "";
      const step = stepOf(scene, name, node, {
        ageMs: nowMs - (this.#seenAtMs.get(present) ?? nowMs),
        isOwn: this.#orders.has(present),
        error: this.errorOf(node),
        need: needs?.get(name),
        isSpare,
      });
      if (step === undefined) continue;
      const [id, { action, reason, to, waitMs = 0 }] = [newId(), step];
      if (action !== undefined)
        this.#orders.set(id, { node: name, action, id, plannedAtMs: nowMs, isTaken: false });
      commands.push(command("powerChanged", { node: name, from: phaseOf(node), to, id, reason, waitMs }));
    }
    return commands;
  }

  /** Compares the hosts with the load, as often as the balancer does. */
  #round(
    scene: Scene,
    saving: readonly [string, Node][],
    newId: () => string,
  ): { commands?: Command[]; needs?: Needs; isSpare?: boolean } | undefined {
    const { cluster, nowMs } = scene;
    const balance = balanceSettingsOf(cluster.state);
    if (balance.savePower !== true || balance.policy === BalancePolicy.OFF) {
      this.#peaks.clear();
      this.#remarks = balance.savePower === true ? ["the policy is off"] : [];
      return undefined;
    }
    if (nowMs < this.#lastRoundMs + balance.roundMs) return undefined;
    this.#lastRoundMs = nowMs;
    this.#rounds += 1;
    const [settings, zones] = [powerSettingsOf(balance), zonesOf(scene)];
    const urgent = needsOfContainers(scene);
    const lasting = needsOfCluster(scene, zones, settings, urgent);
    this.#shortRounds = lasting.size === 0 ? 0 : this.#shortRounds + 1;
    const all = new Map([...urgent, ...lasting]);
    if (all.size > 0) {
      this.#peaks.clear();
      this.#remarks = Array.from(all, ([name, why]) => `${name} is needed: ${why}`);
      return { needs: this.#shortRounds >= balance.holdRounds ? all : urgent };
    }
    const emptying = saving
      .filter(([, node]) => phaseOf(node) === PowerPhase.EMPTYING)
      .map(([name, node]) => `${name} is about to go off: ${whyNotYet(scene, name, node) ?? "it is empty"}`);
    const { commands, remarks } = this.#pack(scene, zones, settings, whyNoneIsEmptied(scene, saving), newId);
    this.#remarks = [...emptying, ...remarks];
    // The needs that follow from a new drain are known only in the next round.
    return { commands, isSpare: commands.length === 0 };
  }

  #pack(
    scene: Scene,
    zones: readonly Zone[],
    settings: PowerSettings,
    hindrance: string | undefined,
    newId: () => string,
  ): { commands: Command[]; remarks: string[] } {
    const { book, cluster, nowMs } = scene;
    const [commands, remarks]: [Command[], string[]] = [[], hindrance === undefined ? [] : [hindrance]];
    for (const zone of zones) {
      const open = zone.hosts.filter(isOpen);
      const items = [...open.flatMap((host) => host.items), ...looseItems(zone, open)];
      const peaks = this.#peaks.get(zone.name) ?? new Peaks();
      this.#peaks.set(zone.name, peaks);
      const now = { used: usedBy(items), needed: neededBy(items, growthOf(settings)) };
      const { leftMs, peak } = peaks.note(now, nowMs, settings.lowForMs);
      if (hindrance !== undefined || commands.length > 0) continue;
      const silent = open.find(({ name }) => book.isSilent(name, nowMs));
      if (silent !== undefined) {
        remarks.push(`the load of ${silent.name} is not known`);
        continue;
      }
      const { choice, remarks: stays } = pack(scene, zone, peak, settings, this.#rounds);
      remarks.push(...stays);
      if (choice === undefined) continue;
      const { moves, node, reason } = choice;
      const what = `${node} (${moves.length} to move) and switch it off: ${reason}`;
      if (!switchesHostsOff(cluster)) remarks.unshift(`would empty ${what}`);
      else if (leftMs > 0) remarks.unshift(`in ${formatSeconds(leftMs)}, will empty ${what}`);
      else {
        const phases = { from: PowerPhase.UNSPECIFIED, to: PowerPhase.EMPTYING };
        commands.push(
          command("powerChanged", { node, ...phases, id: newId(), reason, waitMs: 0, plan: { moves } }),
        );
      }
    }
    return { commands, remarks };
  }
}

function whyNoneIsEmptied(
  { cluster, nowMs, times }: Scene,
  saving: readonly [string, Node][],
): string | undefined {
  const { index, state } = cluster;
  if (times === undefined && switchesHostsOff(cluster)) return NO_COMMANDS;
  // If hosts cannot be switched on, switching off more of them would take the spare room away for good.
  const [unwoken] =
    saving.find(([, node]) =>
      [PowerPhase.STARTING, PowerPhase.STILL_OFF].some((one) => one === phaseOf(node)),
    ) ?? [];
  if (unwoken !== undefined) return `no host is emptied until ${unwoken} is on`;
  const maintained = [...index.draining, ...index.returning].find(
    (name) => !isSavingPower(state.nodes[name]),
  );
  if (maintained !== undefined) return `no host is emptied during the maintenance of ${maintained}`;
  if (index.draining.size > Math.floor(Object.keys(state.nodes).length / NODES_PER_DRAIN))
    return "the next host is emptied after the present ones";
  return state.balancing?.pausedReason
    ? "the balancer is paused"
    : frozenBecause(balanceSettingsOf(state), nowMs);
}

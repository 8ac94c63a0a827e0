/**
 * Decides the next phase of a node that saves power. Pure.
 *
 * A late "off" command must not hit containers. So a node stays in STOPPING, where it gets none, until `waitMs`
 * after this leader first saw that entry. The command was planned before then, and is killed `commandMs` after its
 * planning. This needs no synchronized clocks, and also holds after a change of leader.
 */

import { type Node, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { type NodePower, PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import { formatSeconds } from "../../model/quantity.ts";
import { balanceSettingsOf } from "../../state/rules/balancing.ts";
import { switchesHostsOff } from "../../state/rules/power.ts";
import { dutyOf } from "../../state/power.ts";
import { frozenBecause } from "../balance/balancer.ts";
import type { Scene } from "./scene.ts";
import { whyNotYet, whyStaysOn } from "./stays-on.ts";

const { EMPTYING, OFF, STARTING, STILL_OFF, STILL_ON, STOPPING, UNSPECIFIED: ON } = PowerPhase;

export type PowerAction = "on" | "off";

export interface Step {
  readonly to: PowerPhase;
  readonly reason: string;
  readonly waitMs?: number;
  /** This command runs once the step is in the log. */
  readonly action?: PowerAction;
}

/** The leader knows this about a node, besides what the log says. */
export interface Known {
  /** Time since this leader first saw the node's present phase. */
  readonly ageMs: number;
  /** Whether this leader runs, or has run, the phase's command. */
  readonly isOwn: boolean;
  /** Why that command has failed. */
  readonly error: string | undefined;
  /** Why the cluster needs the node again. */
  readonly need: string | undefined;
  /** Whether the cluster has just been found to need no more hosts. */
  readonly isSpare: boolean;
}

const LONGEST_DRAIN_MS = 3_600_000;
/** A host is switched on after this time, so that it renews its certificate. */
const LONGEST_OFF_MS = 30 * 24 * 3_600_000;
/** Retry interval while the leader has no power commands configured. A later leader may have them. */
const RETRY_MS = 600_000;

export const NO_COMMANDS = 'the leader has no "power" in its api.json';

const start = ({ times }: Scene, reason: string, to: PowerPhase = STARTING): Step => ({
  to,
  reason,
  action: "on",
  waitMs: times === undefined ? RETRY_MS : times.commandMs + times.onMs,
});

function stop({ leaseMs, times }: Scene, reason: string, earlierWaitMs = 0): Step | undefined {
  if (times === undefined) return undefined;
  // The lease is added because a host that has gone off counts as ready for that long.
  const waitMs = Math.max(earlierWaitMs, times.commandMs + times.offMs + leaseMs);
  return { to: STOPPING, reason, action: "off", waitMs };
}

function whyWanted({ cluster }: Scene, { exempt, wanted }: NodePower): string | undefined {
  if (wanted) return "an operator has asked for it";
  if (exempt) return "it is exempt";
  return switchesHostsOff(cluster) ? undefined : "the cluster no longer saves power";
}

function whyNotEmptied(scene: Scene, name: string, node: Node, ageMs: number): string | undefined {
  const { cluster, nowMs, seen, times } = scene;
  const outcome = node.drain?.outcome ?? "";
  if (node.state !== NodeState.READY) return "it was lost";
  if (times === undefined) return NO_COMMANDS;
  if (outcome !== "" && outcome !== "drained") return `its drain has ended as ${outcome}`;
  if (outcome === "" && ageMs > LONGEST_DRAIN_MS) return "its drain takes too long";
  if (outcome === "drained" && cluster.index.use.has(name)) return "something has come to it since its drain";
  return (
    frozenBecause(balanceSettingsOf(cluster.state), nowMs) ??
    (seen.nodes.has(name) ? whyStaysOn(scene, name, node, scene.controlHosts()) : undefined)
  );
}

export function stepOf(scene: Scene, name: string, node: Node, known: Known): Step | undefined {
  const { power } = node;
  if (power === undefined) return undefined;
  const { ageMs, error, isOwn, isSpare } = known;
  const wanted = whyWanted(scene, power) ?? known.need;
  const isReady = node.state === NodeState.READY;
  // A new leader takes every host for ready until its lease has ended.
  const reports = isReady && scene.seen.nodes.has(name);
  // A host that has said that it shuts down is back only after its next boot.
  const isUp = isReady && node.leaving === undefined;
  const isOver = ageMs >= power.waitMs;
  switch (power.phase) {
    case EMPTYING: {
      const reason = wanted ?? whyNotEmptied(scene, name, node, ageMs);
      if (reason !== undefined) return { to: ON, reason };
      return isSpare && whyNotYet(scene, name, node) === undefined ? stop(scene, power.reason) : undefined;
    }
    case STOPPING: {
      if (isOver && !isReady) return { to: OFF, reason: power.reason };
      if (isOver && reports)
        return { to: STILL_ON, reason: error ?? `it still reports after ${formatSeconds(power.waitMs)}` };
      // The earlier leader may have died before it ran the command.
      const isRepeated =
        !isOwn && reports && wanted === undefined && dutyOf(scene.cluster, name) === undefined;
      return isRepeated ? stop(scene, "the command is repeated", power.waitMs) : undefined;
    }
    case STILL_ON:
      if (!isReady) return { to: OFF, reason: "it has gone off after all" };
      return wanted === undefined || !reports || !isUp ? undefined : { to: ON, reason: wanted };
    case OFF:
      if (isUp) return { to: ON, reason: "it has come on by itself" };
      if (wanted !== undefined) return start(scene, wanted);
      return scene.nowMs - power.changedAtMs < LONGEST_OFF_MS
        ? undefined
        : start(scene, "it has been off for 30 days");
    case STARTING:
      if (isUp) return { to: ON, reason: power.reason };
      if (error !== undefined || isOver)
        return {
          to: STILL_OFF,
          reason: error ?? `no report within ${formatSeconds(power.waitMs)}`,
          waitMs: power.waitMs,
        };
      return isOwn ? undefined : start(scene, power.reason);
    case STILL_OFF:
      if (isUp) return { to: ON, reason: "it has come on after all" };
      if (power.wanted) return start(scene, "an operator has asked for it");
      // Retry, but stay in STILL_OFF, so that no plan relies on this host.
      return isOver ? start(scene, error ?? power.reason, STILL_OFF) : undefined;
    case ON:
      return undefined;
  }
}

/** Random commands about placement, and random rules that concern each other's containers, for property tests. */

import * as fc from "fast-check";
import { Project, type Command } from "../../proto/gen/godwit/v1/log.ts";
import {
  ContainerSpec,
  DefaultLimits,
  PlacementStrategy,
  PreemptionPolicy,
  Routing,
} from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "../state/command.ts";
import { idOf, type Drive } from "./drive.ts";

const web = [{ key: "app", value: "web" }];
const port = (protocol: string) => ({ hostPort: 80, containerPort: 8080, protocol });

/** Rules of one container. There is at most one kind of rule in each, so that most containers can still be placed. */
export const anyRules: fc.Arbitrary<Partial<ContainerSpec>> = fc
  .record({
    rule: fc.constantFrom<Parameters<typeof ContainerSpec.fromPartial>[0]>(
      {},
      { labels: { app: "web" } },
      { labels: { app: "web" }, antiAffinity: web },
      { labels: { app: "web" }, antiAffinity: web },
      { labels: { app: "web" }, ports: [port("tcp")] },
      { antiAffinity: web, ports: [port("")] },
      { affinity: web },
      { ports: [port("udp"), port("")] },
      { constraints: [{ key: "zone", value: "a", unequal: false }] },
      { constraints: [{ key: "zone", value: "a", unequal: true }] },
      { project: "team" },
      { project: "team", ports: [port("")] },
    ),
    priority: fc.constantFrom(0, 0, 1, 2),
    preemption: fc.constantFrom(PreemptionPolicy.MOVE, PreemptionPolicy.STOP, PreemptionPolicy.NEVER),
  })
  .map(({ preemption, priority, rule }) => {
    const { affinity, antiAffinity, constraints, labels, ports, project } = ContainerSpec.fromPartial(rule);
    return { affinity, antiAffinity, constraints, labels, ports, project, preemption, priority };
  });

/** The log refuses the second container with this route, so tests of placement do without it. */
export const anyRulesOrRoute = fc.oneof(
  { arbitrary: anyRules, weight: 12 },
  fc.constant({ routing: Routing.create({ routes: [{ host: "a.org", port: 80 }] }) }),
);

const node = fc.constantFrom("n1", "n2", "n3");
const id = fc.integer({ min: 1, max: 7 }).map(idOf);
export const placementCommands: fc.Arbitrary<Command>[] = [
  fc
    .record({
      node,
      set: fc.constantFrom<{ [key: string]: string }>({}, { zone: "a" }, { zone: "b" }, { "a b": "" }),
      remove: fc.constantFrom<string[]>([], ["zone"]),
    })
    .map((value) => command("nodeLabelsSet", value)),
  fc
    .record({ containers: fc.constantFrom(0, 1, 2), memoryBytes: fc.constantFrom(0, 1 << 20) })
    .map((limits) => command("projectSet", { project: Project.fromPartial({ name: "team", ...limits }) })),
  fc.constantFrom({}, { withinProjects: true }).map((value) => command("portsSettled", value)),
  fc.constant(command("projectRemoved", { name: "team" })),
  fc
    .constantFrom(PlacementStrategy.PACK, PlacementStrategy.SPREAD)
    .map((strategy) => command("placementDefaultSet", { strategy })),
  fc
    .constantFrom<Partial<DefaultLimits>>(
      {},
      { memoryPercent: 50, pids: 100 },
      { memoryBytes: 1 << 26 },
      { memoryBytes: 1 },
    )
    .map((limits) => command("defaultLimitsSet", { limits: DefaultLimits.fromPartial(limits) })),
  fc
    .record({ containerId: id, node, epoch: fc.integer({ min: 1, max: 4 }), forContainerId: id })
    .map((value) => command("containerPreempted", value)),
  fc
    .record({ containerId: id, node, epoch: fc.integer({ min: 1, max: 4 }) })
    .chain((value) =>
      fc.constantFrom(
        command("allocationReleased", value),
        command("containerRested", value),
        command("containerResumed", value),
      ),
    ),
];

const OF_PREEMPTION: ReadonlySet<string> = new Set([
  "containerPreempted",
  "allocationReleased",
  "containerRested",
  "containerResumed",
]);

/**
 * Replaces random values that only a sender who knows the state can get right. Returns undefined for commands
 * that have nothing to do with preemption.
 */
export const fitPlacement = (drive: Drive, { command: raw }: Command): Command | undefined => {
  if (raw === undefined || !OF_PREEMPTION.has(raw.$case)) return undefined;
  const { containers } = drive.cluster.state;
  const { placement, unplaced } = drive.cluster.index;
  if (raw.$case !== "containerPreempted") {
    const [containerId = ""] = placement.preempted;
    const { epoch = 0, node = "" } = containers[containerId]?.allocation ?? {};
    return command(raw.$case as "allocationReleased", { containerId, node, epoch });
  }
  const { epoch = 0, node = "" } = containers[raw.value.containerId]?.allocation ?? {};
  const [forContainerId = raw.value.forContainerId] = unplaced;
  return command(raw.$case, { ...raw.value, node, epoch, forContainerId });
};

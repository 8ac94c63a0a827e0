/** Shuts hosts down, alone and together, and gives them notice. The agent's and the leader's parts are the real ones. */

import { HostLeaving } from "../../agent/leaving/host-leaving.ts";
import type { AgentContext } from "../../agent/supervisor/agent-context.ts";
import { GoingDown } from "../../agent/supervisor/node/going-down.ts";
import type { Node } from "../../agent/supervisor/node/node.ts";
import { ShutdownKind } from "../../proto/gen/godwit/v1/leaving.ts";
import { AllocationState, type State } from "../../proto/gen/godwit/v1/log.ts";
import type { SimCluster } from "./cluster.ts";
import type { Machine } from "./machine.ts";
import type { Operator } from "./operator.ts";
import { silent } from "./silent.ts";

const LOOK_MS = 250;
/** systemd gives up on an agent that does not answer after this time. */
const AGENT_PATIENCE_MS = 30_000;

export function startLeaving(
  machine: Machine,
  host: AgentContext,
  node: Node,
  changed: () => void,
): HostLeaving {
  const leaving = new HostLeaving({
    incarnation: machine.bootedAs,
    containers: new GoingDown(host, node),
    memo: {
      read: () => machine.leavingMemo,
      write: (memo) => void (machine.leavingMemo = machine.isDiskFull ? undefined : memo),
    },
    changed,
    logger: host.logger,
  });
  machine.leaving = {
    leaving,
    agent: machine.agent,
    stops: (id) => node.container(id)?.lastSteps.stopsBecause !== undefined,
  };
  return leaving;
}

/** No host is away for as long as a rebooting one is waited for. */
export function rebootBreach({ barredHosts, containers, nodes }: State, node: string): string | undefined {
  const isUrged = Object.values(containers).some(
    ({ allocation, givenUpEpoch }) => allocation?.node === node && allocation.epoch === givenUpEpoch,
  );
  return nodes[node]?.leaving?.shutdown === ShutdownKind.REBOOT &&
    !isUrged &&
    barredHosts[node]?.putOut !== true
    ? `${node} has said that it reboots, and is failed over at once`
    : undefined;
}

export function scheduleShutdowns(cluster: SimCluster, operator: Operator, untilMs: number): void {
  const { world } = cluster;
  const random = world.random.fork("shutdowns");
  const cycle = (machine: Machine, boot: number): void => {
    if (machine.boots !== boot || !machine.isUp) return;
    cluster.powerOff(machine);
    world.after(random.pick([200, 3_000, 40_000]), undefined, () => cluster.powerOn(machine, false));
  };

  /** Does what godwit-shutdown.service does. */
  const shutDown = (machine: Machine): void => {
    const question = {
      kind: random.pick([ShutdownKind.REBOOT, ShutdownKind.POWEROFF]),
      isControl: random.chance(0.3),
    };
    const boot = machine.boots;
    let [answeredAtMs, isOver] = [world.nowMs, false];
    const ask = (leaving: HostLeaving): void => {
      answeredAtMs = world.nowMs;
      if (isOver || (leaving.shutDown(question) && !leaving.mayGo)) return;
      isOver = true;
      if (leaving.leftMs === 0) return cluster.count("shutdown ran out of time");
      cluster.count("shutdown was ready in time");
      const left = [...machine.copies.values()].find(({ containerId, state }) => {
        const kind = machine.record(containerId)?.status.kind;
        return state !== "held" && (kind === "running" || kind === "frozen");
      });
      if (left !== undefined)
        world.violated(
          `${machine.name} goes down before its deadline, and has not saved ${left.containerId}`,
        );
    };
    const look = (): void => {
      if (machine.boots !== boot || !machine.isUp) return;
      if (isOver && machine.copies.size === 0) machine.retired = machine.bootedAs;
      if (isOver || world.nowMs > answeredAtMs + AGENT_PATIENCE_MS) return cycle(machine, boot);
      const { agent, leaving } = machine.leaving ?? {};
      if (leaving !== undefined && agent === machine.agent) world.after(0, agent, () => ask(leaving));
      world.after(LOOK_MS, undefined, look);
    };
    world.trace(`${machine.name} begins to shut down`);
    look();
  };

  const cancel = (node: string): void =>
    operator.ask("cancel notice", () => silent(({ leaving }) => leaving.cancel(node)));
  const giveNotice = (machine: Machine): void => {
    const { boots, name: node } = machine;
    const inMs = random.pick([3_000, 15_000, 30_000]);
    operator.ask("notice", (asked) => {
      const forecasts = Object.keys(asked.state().containers).map((containerId) => ({
        containerId,
        precopyMs: random.pick([500, 60_000]),
        onePassMs: random.pick([500, 60_000]),
        coldMs: random.pick([500, 60_000]),
      }));
      return silent(({ leaving }) => leaving.announce({ node, inMs, forecasts }));
    });
    if (random.chance(0.3)) world.after(random.between(0, inMs), undefined, () => cancel(node));
    else world.after(inMs, undefined, () => (random.chance(0.3) ? shutDown(machine) : cycle(machine, boots)));
  };

  const pauseAll = (): void => {
    for (const { allocation, id } of Object.values(cluster.referee.state.containers))
      if (allocation?.state === AllocationState.RUNNING)
        operator.ask("pause", () => silent(({ containers }) => containers.setPaused(id, true)));
  };

  const happen = (): void => {
    if (world.nowMs > untilMs) return;
    if (world.seed % 10 === 9) pauseAll();
    const seconds = random.pick([10, 30]);
    operator.ask("shutdown deadline", () => silent(({ leaving }) => leaving.setShutdownDrain(true, seconds)));
    const all = cluster.machines.filter(({ isUp }) => isUp);
    const act = random.chance(0.6) ? shutDown : giveNotice;
    for (const machine of random.chance(0.2) ? all : [random.maybe(all) ?? []].flat())
      world.after(random.between(0, 4_000), undefined, () => act(machine));
    world.after(random.between(2_000, 25_000), undefined, happen);
  };
  world.after(random.between(2_000, 15_000), undefined, happen);

  // A notice that has come late, or whose cancellation was lost, lasts until somebody ends it.
  const tidy = (): void => {
    for (const [name, { leaving }] of Object.entries(cluster.referee.state.nodes))
      if (leaving?.shutdown === ShutdownKind.UNSPECIFIED) cancel(name);
    world.after(10_000, undefined, tidy);
  };
  world.after(untilMs + 35_000 - world.nowMs, undefined, tidy);
}

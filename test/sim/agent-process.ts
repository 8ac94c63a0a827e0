/** Runs one agent process on a simulated host: the real loops and decisions, with a kernel in memory. */

import type { AgentContext } from "../../agent/supervisor/agent-context.ts";
import { Blackouts } from "../../agent/migration/blackouts.ts";
import { serveKept } from "../../agent/runtime/kept/kept-service.ts";
import { Reporter } from "../../agent/supervisor/node/reporter.ts";
import { keptCopiesOf } from "../../agent/runtime/kept/kept-copies.ts";
import { Replication } from "../../agent/volumes/replication.ts";
import { serveVolumes } from "../../agent/volumes/volume-service.ts";
import { VolumeStore } from "../../agent/volumes/volume-store.ts";
import { GodwitError } from "../../shared/error.ts";
import { Feature } from "../../proto/contract/sandbox.ts";
import { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { SleepCause } from "../../proto/gen/godwit/v1/sleep.ts";
import { CheckedNode } from "./checked-node.ts";
import { SimCheckpoints } from "./checkpoints.ts";
import { context } from "./context.ts";
import { askForErrands } from "./errands.ts";
import { SimFence } from "./fence.ts";
import { LeaseThread } from "./lease-thread.ts";
import { keyOf, type Machine } from "./machine.ts";
import { loggerOf } from "./logger.ts";
import { sleep } from "./replaced/timers.ts";
import { hasShutdowns } from "./seed-kind.ts";
import { startLeaving } from "./shutdowns.ts";
import { volumesPath } from "./storage/disks.ts";
import { Process } from "./world.ts";
import { announced, SPEAKS } from "../../proto/contract/speaks.ts";

interface ExitTold {
  readonly container: string;
  readonly initPid: number;
  readonly code: number;
}

/** Container exits that the shim reports to an agent that has just started. */
class ToldExits {
  readonly #told: ExitTold[] = [];
  #wake = Promise.withResolvers<void>();

  tell(exit: ExitTold): void {
    this.#told.push(exit);
    this.#wake.resolve();
  }
  async *[Symbol.asyncIterator](): AsyncGenerator<ExitTold> {
    for (;;) {
      const next = this.#told.shift();
      if (next !== undefined) {
        yield next;
        continue;
      }
      await this.#wake.promise;
      this.#wake = Promise.withResolvers();
    }
  }
}

const nothing = (): AsyncIterable<never> => ({
  [Symbol.asyncIterator]: () => ({ next: () => Promise.withResolvers<IteratorResult<never>>().promise }),
});

const done = async (): Promise<void> => {
  await Promise.resolve();
};

const noSuchCopy = (): Promise<void> => Promise.reject(new GodwitError("not-found", "there is no such copy"));

export const infoOf = (machine: Machine): NodeInfo =>
  NodeInfo.fromPartial({
    name: machine.name,
    cpuMillis: machine.cpuMillis,
    memoryBytes: machine.memoryBytes,
    underlayAddress: `10.1.0.${(machine.name.charCodeAt(machine.name.length - 1) % 200) + 1}`,
    kernel: "6.1.0",
    criuVersion: "4.2",
    keepsCopies: true,
    features: announced(context().data === undefined ? [] : [Feature.volumes]),
    speaks: SPEAKS,
    streamKey: keyOf(machine),
    diskBytes: context().data === undefined ? 0 : 2 ** 30,
  });

const hostOf = (
  machine: Machine,
  owner: Process,
  thread: LeaseThread | undefined,
  changed: () => void,
): AgentContext => {
  const { bus, random, world } = context();
  const fence = new SimFence(machine, owner, thread, changed);
  const exits = new ToldExits();
  machine.onExit = (container, initPid, code) => {
    world.after(1, owner, () => exits.tell({ container, initPid, code }));
  };
  const shim = {
    exits,
    shims: nothing(),
    status: async () => {
      await sleep(random.between(0, 2));
      return [...machine.exits].map(([container, { initPid, code }]) => ({
        container,
        initPid,
        exit: { code },
      }));
    },
    detach: done,
  };
  // This type needs an entry for each field of the real context. If a new field is added there, the compiler
  // reports it here.
  const host: Record<keyof AgentContext, unknown> = {
    config: { node: machine.name, stateDir: "/simulated", dataDir: "/simulated" },
    connection: bus.connect(owner).asNats(),
    streams: undefined,
    logger: loggerOf(owner.name),
    fence,
    cgroups: { container: () => fence },
    criuPath: "/simulated",
    criuVersion: "4.2",
    criuFault: "",
    socketsProgram: undefined,
    segmentsProgram: undefined,
    crowdProgram: undefined,
    bindProgram: undefined,
    platform: undefined,
    sparePager: undefined,
    wakeLimits: undefined,
    shim,
    images: {
      list: async () => {
        await done();
        return [];
      },
    },
    checkpoints: new SimCheckpoints(machine, changed),
    kept: {
      keep: ({ containerId }: { containerId: string }) => {
        context().kernel.keepFiles(machine, containerId);
        return done();
      },
      follow: () => undefined,
      load: {},
      list: () => [],
      remove: noSuchCopy,
    },
    volumes:
      context().data === undefined
        ? {
            follow: () => undefined,
            hear: () => undefined,
            report: () => ({}),
            toMove: () => [],
            owesWritesOf: () => false,
            kept: { count: 0 },
            gatheringOf: () => undefined,
          }
        : new VolumeStore(volumesPath(machine), machine.name, loggerOf(owner.name)),
    heldMemory: { forget: done, keep: () => undefined, drop: () => undefined },
    identity: undefined,
    writeTracking: undefined,
    network: {
      fault: "",
      follow: done,
      reopen: done,
      confirmRules: done,
      report: () => ({}),
    },
    costs: { learn: () => undefined, distances: { reported: () => undefined } },
    limits: undefined,
    blackouts: new Blackouts(),
    runc: { adoptInit: done },
    exec: () => ({
      quiesce: done,
      unblock: () => undefined,
      isBusy: () => false,
      pause: () => ({ [Symbol.dispose]: () => undefined }),
      visit: done,
      command: done,
    }),
  };
  return host as unknown as AgentContext;
};

/** Starts the parts of an agent that serve volumes. They end with its process. */
const serveStorage = (host: AgentContext, node: CheckedNode): void => {
  const { config, connection, logger } = host;
  const services = new DisposableStack();
  host.volumes.whileStill = (volumes, work, except) => node.whileStill(volumes, work, except);
  services.use(new Replication(host));
  services.use(serveVolumes(host, node.sharers));
  services.use(serveKept({ connection, logger, node: config.node, kept: keptCopiesOf(host) }));
};

/** Starts an agent on the machine and returns its process. */
export const startAgent = (machine: Machine, skewMs: number): Process => {
  const { world } = context();
  const owner = new Process(machine.name, skewMs);
  machine.agent = owner;
  let wake = (): void => undefined;
  const begin = (thread: LeaseThread | undefined): void => {
    world.trace(`${machine.name} agent starts`);
    const host = hostOf(machine, owner, thread, () => wake());
    const reporter = new Reporter(host, infoOf(machine), machine.bootedAs, machine.retired);
    wake = reporter.wake;
    const node = new CheckedNode(host, infoOf(machine), reporter.wake);
    if (context().data !== undefined) serveStorage(host, node);
    node.start();
    reporter.start(
      node,
      hasShutdowns(world.seed) ? startLeaving(machine, host, node, reporter.wake) : undefined,
    );
    void askForErrands(node);
    machine.saveAll = () =>
      Promise.allSettled([...node.containers].map((one) => one.sleep(SleepCause.SHUTDOWN)));
  };
  const threadOwner = new Process(`${machine.name}/lease`, skewMs);
  machine.leaseThread = threadOwner;
  world.after(0, threadOwner, () => {
    const thread = new LeaseThread(machine, threadOwner, () => void world.after(0, owner, () => wake()));
    world.after(0, owner, () => begin(thread));
  });
  return owner;
};

export const killAgent = (machine: Machine): void => {
  const { bus, kernel, world } = context();
  const { agent, leaseThread } = machine;
  if (agent === undefined) return;
  world.trace(`${machine.name} agent dies`);
  for (const one of [agent, leaseThread])
    if (one !== undefined) {
      world.crash(one);
      bus.forget(one);
    }
  machine.leaseThread = undefined;
  machine.agent = undefined;
  kernel.agentDied(machine);
};

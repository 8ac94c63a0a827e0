/** Runs one agent process on a simulated host: the real loops and decisions, with a kernel in memory. */

import { Feature } from "../../proto/contract/sandbox.ts";
import type { AgentConfig } from "../../agent/config.ts";
import type { AgentContext } from "../../agent/agent-context.ts";
import { Blackouts } from "../../agent/migration/blackouts.ts";
import { Reporter } from "../../agent/supervisor/node/reporter.ts";
import { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { CheckedNode } from "./checked-node.ts";
import { SimCheckpoints } from "./checkpoints.ts";
import { context } from "./context.ts";
import { askForErrands } from "./errands.ts";
import { SimFence } from "./fence.ts";
import { LeaseThread } from "./lease-thread.ts";
import { keyOf, type Machine } from "./machine.ts";
import { loggerOf } from "./logger.ts";
import { sleep } from "./replaced/timers.ts";
import { Process } from "./world.ts";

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

export const infoOf = (machine: Machine): NodeInfo =>
  NodeInfo.fromPartial({
    name: machine.name,
    cpuMillis: machine.cpuMillis,
    memoryBytes: machine.memoryBytes,
    underlayAddress: `10.1.0.${(machine.name.charCodeAt(machine.name.length - 1) % 200) + 1}`,
    kernel: "6.1.0",
    criuVersion: "4.2",
    keepsCopies: true,
    features: [Feature.stoppedMoves],
    streamKey: keyOf(machine),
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
    config: { node: machine.name, stateDir: "/simulated", dataDir: "/simulated" } as AgentConfig,
    connection: bus.connect(owner).asNats(),
    logger: loggerOf(owner.name),
    fence,
    cgroups: { container: () => fence },
    criuPath: "/simulated",
    criuVersion: "4.2",
    criuCorrections: undefined,
    criuNamespaces: undefined,
    socketsProgram: undefined,
    bindProgram: undefined,
    platform: undefined,
    shim,
    images: {
      list: async () => {
        await done();
        return [];
      },
    },
    checkpoints: new SimCheckpoints(machine, changed),
    kept: { isOn: true, keep: done, follow: () => undefined, load: {} },
    volumes: {
      follow: () => undefined,
      replicas: () => [],
      readOnlyIds: () => [],
      moveReports: () => [],
      bytesToMove: () => 0,
    },
    pageCache: { forget: done, keep: () => undefined, drop: () => undefined },
    identity: undefined,
    writeTracking: undefined,
    network: { fault: "", follow: done, reopen: done, expectDirectory: () => undefined, report: () => ({}) },
    costs: { learn: () => undefined },
    limits: undefined,
    blackouts: new Blackouts(),
    runc: { adoptInit: done },
    exec: () => ({
      quiesce: done,
      admit: () => undefined,
      isBusy: () => false,
      pause: () => ({ [Symbol.dispose]: () => undefined }),
      visit: done,
      command: done,
    }),
  };
  return host as unknown as AgentContext;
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
    const reporter = new Reporter(host, infoOf(machine), machine.bootedAs);
    wake = reporter.wake;
    const node = new CheckedNode(host, reporter.wake);
    node.start();
    reporter.start(node);
    void askForErrands(node);
  };
  if (machine.isOld) {
    world.after(0, owner, () => begin(undefined));
    return owner;
  }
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

/** Draws operators' requests about volumes, snapshots and kept files. They pass through the API's own handlers. */

import { GodwitError } from "../../../shared/error.ts";
import { BEFORE_RESTORE } from "../../../proto/contract/snapshots.ts";
import { type Container, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { ServiceSpec, UpdateOrder } from "../../../proto/gen/godwit/v1/service.ts";
import {
  ContainerSpec,
  FailoverPolicy,
  MigrationPolicy,
  RestartPolicy,
  VolumeMount,
} from "../../../proto/gen/godwit/v1/spec.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { KeptService } from "../../../services/api/service/kept.ts";
import { VolumeService } from "../../../services/api/service/volumes.ts";
import { context, dataReferee } from "../context.ts";
import type { Random } from "../random.ts";
import { type Call, type Draw, type Drawing, DRAWS } from "../requests.ts";
import { silent } from "../silent.ts";

const MIB = 2 ** 20;
/** There are few names, so that things are often created again under an old one. */
const CONTAINERS = ["a", "b", "c"] as const;
const VOLUMES = ["v", "w", "x", "y"] as const;
const LABELS = ["monday", "tuesday"] as const;

export interface Api {
  readonly scheduler: Scheduler;
  readonly volumes: VolumeService;
  readonly kept: KeptService;
}

/** Returns the handlers of the API that runs beside this scheduler. Call it in the scheduler's process. */
export function apiOf(scheduler: Scheduler): Api {
  const { bus, world } = context();
  const connection = world.current === undefined ? undefined : bus.of(world.current)?.asNats();
  if (connection === undefined) throw new GodwitError("unavailable", "the API is gone");
  const volumes = new VolumeService(scheduler, connection);
  return { scheduler, volumes, kept: new KeptService({ scheduler, connection, volumes }) };
}

/** Agents pass on what a lost or full disk makes their calls fail with. For an operator, that is an answer, too. */
const viaApi = (call: (api: Api) => Promise<unknown>): Call =>
  silent(async (scheduler) => {
    await call(apiOf(scheduler)).catch((error: unknown) => {
      if (!(error instanceof GodwitError) || !["corrupt", "internal"].includes(error.code)) throw error;
      throw new GodwitError("refused", error.message);
    });
  });

type VolumeDraw = (volume: Volume, from: Drawing) => (api: Api) => Promise<unknown>;

const pickVolume = (asked: Scheduler, random: Random): Volume | undefined => {
  const all = Object.values(asked.state().volumes);
  return structuredClone(random.maybe(all.filter(({ made }) => made || random.chance(0.2)))) as Volume;
};

const ofVolume =
  (draw: VolumeDraw): Draw =>
  (asked, from) => {
    const volume = pickVolume(asked, from.random);
    return volume && viaApi(draw(volume, from));
  };

/** Like `ofVolume`, but mostly the volume's container is first stopped or removed, as the refusal would advise. */
const ofFreedVolume =
  (name: string, way: "stop" | "remove", draw: VolumeDraw): Draw =>
  (asked, from) => {
    const { cluster, random } = from;
    const volume = pickVolume(asked, random);
    if (volume === undefined) return undefined;
    const call = viaApi(draw(volume, from));
    const [user] = cluster.referee.replica.cluster.index.volumes.users.get(volume.name) ?? [];
    if (user === undefined || random.chance(0.3)) return call;
    const later = (ms: number, what: string, next: Call): void =>
      void cluster.world.after(ms, undefined, () => from.ask(what, () => next));
    const afterMs = random.between(0, 12_000);
    later(afterMs, `${name} after a ${way}`, call);
    if (way === "remove") return silent((scheduler) => scheduler.containers.remove(user, true));
    later(
      afterMs + random.between(0, 2_000),
      "desire",
      silent((scheduler) => scheduler.containers.setDesired(user, "start")),
    );
    return silent((scheduler) => scheduler.containers.setDesired(user, "stop"));
  };

const ofContainer =
  (draw: (container: Container, random: Random) => (api: Api) => Promise<unknown>): Draw =>
  (asked, { random }) => {
    const container = random.maybe(Object.values(asked.state().containers));
    return container && viaApi(draw(container as Container, random));
  };

/** Notes what a request asks for. A request that is repeated may find another volume of that name. */
const idNow = ({ scheduler }: Api, { name }: Volume): string => scheduler.state().volumes[name]?.id ?? "";

function spec(name: string, names: readonly string[], random: Random, shared = ""): ContainerSpec {
  const copies = random.pick([1, 2, 2, 2]);
  return ContainerSpec.fromPartial({
    name,
    hostname: name,
    image: "redis",
    limits: { memoryBytes: 100 * MIB },
    restart: RestartPolicy.ALWAYS,
    failover: random.pick([FailoverPolicy.UNSPECIFIED, FailoverPolicy.AUTO, FailoverPolicy.NEVER]),
    ...(random.chance(0.5) ? { backupEverySeconds: 60, backupKeep: "1" } : {}),
    volumes: names.map((one) =>
      VolumeMount.fromPartial({
        name: one,
        path: `/${one}`,
        sizeBytes: 64 * MIB,
        copies,
        ...(one === shared && { shared: true }),
      }),
    ),
  });
}

const inherited = (weights: Readonly<Record<string, number>>) =>
  Object.fromEntries(
    Object.entries(DRAWS).flatMap(([name, [, draw]]) =>
      name in weights ? [[name, [weights[name] ?? 0, draw] as const]] : [],
    ),
  );

const STORAGE_DRAWS: typeof DRAWS = {
  ...inherited({
    desire: 3,
    remove: 0.7,
    move: 5,
    cancelMove: 0.5,
    cordon: 0.5,
    drain: 0.7,
    cancelDrain: 0.5,
    removeNode: 1,
  }),
  run: [
    5,
    (_, { random }) => {
      const names = new Set(Array.from({ length: random.pick([1, 1, 2]) }, () => random.pick(VOLUMES)));
      const name = random.pick(CONTAINERS);
      // Two volumes that were drawn are mostly taken, or on different nodes.
      const wanted = spec(name, random.chance(0.3) ? [`${name}-data`, `${name}-log`] : [...names], random);
      return silent((scheduler) => scheduler.containers.create(wanted));
    },
  ],
  service: [
    0.5,
    (_, { random }) => {
      const template = { ...spec("", ["data"], random), env: { version: String(random.below(3)) } };
      const update = { order: UpdateOrder.STOP_FIRST, monitorMs: 1 };
      const wanted = ServiceSpec.fromPartial({
        name: "db",
        replicas: random.pick([0, 1, 1]),
        template,
        update,
      });
      return silent((scheduler) => scheduler.services.apply([{ spec: wanted }]));
    },
  ],
  rename: [
    0.5,
    ofContainer(({ id, spec: given }, random) => {
      const before = ContainerSpec.fromPartial(given ?? {});
      const after = { ...before, name: random.pick(CONTAINERS) };
      return ({ scheduler }) => scheduler.containers.update({ id, before, after, restart: true });
    }),
  ],
  "start anew": [
    3,
    (asked, { random }) => {
      const { containers, nodes } = asked.state();
      const stranded = Object.values(containers).filter(
        ({ allocation }) => nodes[allocation?.node ?? ""]?.state !== NodeState.READY || allocation?.message,
      );
      const container = random.maybe(random.chance(0.8) ? stranded : Object.values(containers));
      return container && viaApi(({ scheduler }) => scheduler.failover.giveUpFiles(container.id));
    },
  ],
  resize: [
    0.5,
    ofVolume(({ name }, { random }) => {
      const sizeBytes = random.pick([64, 128]) * MIB;
      return ({ volumes }) => volumes.update({ name, sizeBytes });
    }),
  ],
  copies: [
    1,
    ofVolume(({ name }, { random }) => {
      const copies = random.pick([1, 2, 2]);
      return ({ volumes }) => volumes.update({ name, copies });
    }),
  ],
  "volume move": [
    1,
    ofFreedVolume("volume move", "remove", ({ name, replicaNode }, { cluster, random }) => {
      const node = random.pick([random.pick(cluster.machines).name, replicaNode]);
      return ({ volumes }) => volumes.move({ name, node });
    }),
  ],
  "volume rm": [
    1,
    ofFreedVolume("volume rm", "remove", (volume, { random }) => {
      const now = random.chance(0.2);
      return (api) => {
        if (now) dataReferee().named.add(`all of ${idNow(api, volume)}`);
        return api.volumes.remove({ name: volume.name, now });
      };
    }),
  ],
  snapshot: [
    4,
    ofVolume((volume, { random }) => {
      const what = random.pick(["take", "take", "take", "drop"] as const);
      const snapshot = random.pick(what === "take" ? LABELS : [...LABELS, BEFORE_RESTORE]);
      return (api) => {
        if (what === "drop") dataReferee().named.add(`${idNow(api, volume)} ${snapshot}`);
        return api.volumes.changeSnapshot(what, { name: volume.name, snapshot });
      };
    }),
  ],
  "snapshot restore": [
    3,
    ofFreedVolume("snapshot restore", "stop", (volume, { random }) => {
      const snapshot = random.pick([...LABELS, ...LABELS, BEFORE_RESTORE]);
      return (api) => {
        dataReferee().rewound.add(idNow(api, volume));
        return api.volumes.changeSnapshot("restore", { name: volume.name, snapshot });
      };
    }),
  ],
  kept: [
    2,
    (_, { random }) =>
      viaApi(async ({ kept }) => {
        const copy = random.maybe((await kept.list()).copies)?.copy;
        if (copy === undefined) return;
        if (random.chance(0.3)) {
          dataReferee().named.add(copy.id);
          await kept.remove({ id: copy.id, now: true });
          return;
        }
        const isSnapshot = copy.volume?.snapshot !== "";
        if (isSnapshot) dataReferee().rewound.add(copy.volume?.id ?? "");
        const name = isSnapshot || random.chance(0.7) ? "" : random.pick(VOLUMES);
        await kept.restore({ id: copy.id, name }, new AbortController().signal);
      }),
  ],
  "kept for": [
    0.5,
    (_, { random }) => {
      const seconds = random.pick([5, 20, 0]);
      return viaApi(({ kept }) => kept.setKeep({ seconds }));
    },
  ],
};

const SHARING_DRAWS: typeof DRAWS = {
  ...STORAGE_DRAWS,
  ...inherited({ move: 10, drain: 1.5, balance: 4 }),
  // A group that has its node to itself gives the balancer no reason to move it.
  neighbour: [
    4,
    (asked, { random }) => {
      const { node } = asked.state().volumes["common"] ?? {};
      if (!node) return undefined;
      const name = `neighbour${random.below(4)}`;
      const wanted = { ...spec(name, [], random), node, migration: MigrationPolicy.COLD };
      return silent((scheduler) => scheduler.containers.create(wanted));
    },
  ],
  run: [
    8,
    (_, { random }) => {
      const name = random.pick(CONTAINERS);
      const wanted = spec(
        name,
        random.chance(0.3) ? ["common", `${name}-data`] : ["common"],
        random,
        "common",
      );
      return silent((scheduler) => scheduler.containers.create(wanted));
    },
  ],
};

/** In seeds that end in 0, 2 or 4, the containers share a volume. */
export const hasSharers = (seed: number): boolean => [0, 2, 4].includes(seed % 10);

export const storageDrawsOf = (seed: number): typeof DRAWS =>
  hasSharers(seed) ? SHARING_DRAWS : STORAGE_DRAWS;

/** Restores an old state beside hosts that have gone on, and asks the agent's own rules what they would then do. */

import * as fc from "fast-check";
import { expect, test } from "vitest";

import { nextStep } from "../../../agent/model/next-step.ts";
import {
  type ContainerRecord,
  decodeRecord,
  encodeRecord,
  type RecordStatus,
} from "../../../agent/model/record.ts";
import { Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { DesiredState, NodeState, State, Project } from "../../../proto/gen/godwit/v1/log.ts";
import { DirectoryPage } from "../../../proto/gen/godwit/v1/network.ts";
import { ContainerSpec, Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../../../scheduler/state/command.ts";
import { PlannedDisruptions } from "../../../scheduler/plan/disruption.ts";
import { everything, listingsOf } from "../../../scheduler/plan/listings.ts";
import { planServices } from "../../../scheduler/plan/services.ts";
import { type Cluster, clusterOf } from "../../../scheduler/state/cluster.ts";
import { RECOMMENDED_LIMITS } from "../../../scheduler/state/rules/limits.ts";
import { anyCommand, fitting } from "../../../scheduler/testing/arbitrary-command.ts";
import { desiredFor } from "../../../scheduler/testing/desired-for.ts";
import { Drive, idOf } from "../../../scheduler/testing/drive.ts";
import { FakeObservedCluster } from "../../../scheduler/testing/fake-observed-cluster.ts";
import { memoryLimit, sampleNode } from "../../../scheduler/testing/sample.ts";
import { ServiceWorld, webSpec } from "../../../scheduler/testing/service-world.ts";
import { adopt } from "./adopt.ts";
import { findingsOf, type Host } from "./findings.ts";
import { USUAL_CONTAINER_LIMITS } from "../../../proto/contract/isolation.ts";
import { Feature } from "../../../proto/contract/sandbox.ts";

const NOW_MS = 10_000_000;
const RUNNING: RecordStatus = { kind: "running", init: { pid: 2, startTicks: 1 }, startedAtMs: 1 };
const STOPPED: RecordStatus = { kind: "stopped", exitCode: 0, message: "", failed: false, startAtMs: 0 };

const backUp = ({ state }: Cluster): State => State.decode(State.encode(state).finish());
const ordersOf = (cluster: Cluster, node: string) =>
  desiredFor(cluster, new FakeObservedCluster(), node)?.allocations ?? [];

/** Returns the hosts as they are when they have followed their orders. */
function hostsOf(cluster: Cluster): Host[] {
  const listings = [...listingsOf(cluster, everything(cluster))];
  const page = Buffer.from(DirectoryPage.encode(DirectoryPage.create({ listings })).finish()).toString(
    "base64",
  );
  return Object.keys(cluster.state.nodes).map((name) => ({
    ...{
      name,
      address: "10.0.0.1",
      keyHash: name,
      incarnation: name,
      nodeAddress: undefined,
      voters: undefined,
    },
    ...{
      peers: [],
      controlHosts: [],
      volumes: [],
      leaderEpoch: cluster.state.epoch,
      directory: { page, atMs: 1 },
    },
    records: ordersOf(cluster, name)
      .filter(
        ({ containerId: id }) =>
          cluster.state.containers[id]?.allocation?.node === name && !cluster.state.containers[id].removing,
      )
      .map(
        ({ address, addresses, containerId, desired, epoch, image, mac, paused, restartGeneration, spec }) =>
          encodeRecord({
            ...{ containerId, epoch, address, addresses, mac, restartGeneration, restarts: 0 },
            ...{ spec: ContainerSpec.create(spec), image: Image.create(image) },
            paused: paused === true,
            status: desired === DesiredState.RUNNING ? RUNNING : STOPPED,
          }),
      ),
  }));
}

function restored(backup: State, hosts: readonly Host[], gone: readonly string[] = []) {
  const { notes, state } = adopt(backup, findingsOf(hosts, gone, NOW_MS));
  return { cluster: clusterOf(state), notes };
}

/** Returns each step that an agent would take with a container that it has. */
function stepsOf(cluster: Cluster, hosts: readonly Host[]): string[] {
  return hosts.flatMap(({ name, records }) =>
    records.map(decodeRecord).flatMap((record) => {
      const desired = ordersOf(cluster, name).find(({ containerId }) => containerId === record.containerId);
      const { kind } = nextStep(desired, { record, failedMigrations: new Set(), nowMs: NOW_MS });
      return kind === "none" ? [] : `${kind} ${record.spec.name} on ${name}`;
    }),
  );
}

test("whatever has happened since the backup, no agent touches what it has, and nothing runs twice", () => {
  const commands = fc.array(anyCommand, { minLength: 30, maxLength: 150 });
  fc.assert(
    fc.property(commands, commands, (before, after) => {
      const drive = new Drive("n1", "n2", "n3");
      drive.must(command("defaultLimitsSet", { limits: RECOMMENDED_LIMITS }));
      drive.run(1, "old", "n1");
      for (const one of before) drive.try(fitting(drive, one));
      const backup = backUp(drive.cluster);
      for (const one of after) drive.try(fitting(drive, one));
      // Real ids are never used again, but those of the random commands are.
      fc.pre(
        Object.values(drive.cluster.state.containers).every(
          ({ address, id }) => (backup.containers[id]?.address ?? address) === address,
        ),
      );
      const hosts = hostsOf(drive.cluster);
      const { cluster } = restored(
        backup,
        hosts,
        Object.keys(backup.nodes).filter((name) => !drive.cluster.state.nodes[name]),
      );

      expect(stepsOf(cluster, hosts)).toEqual([]);
      const orders = hosts.flatMap(({ name }) => ordersOf(cluster, name));
      expect(orders.filter(({ role }) => role !== Role.OWNER)).toEqual([]);
      const all = Object.values(cluster.state.containers);
      for (const values of [all.map(({ address }) => address), all.map(({ spec }) => spec?.name)])
        expect(new Set(values).size).toBe(all.length);
      expect(cluster.state.epoch).toBeGreaterThan(drive.cluster.state.epoch);
    }),
    { numRuns: 300 },
  );
});

test("newer containers reserve only their own limits, and a lost node that is back keeps its containers", () => {
  const drive = new Drive("n1");
  drive.must(command("defaultLimitsSet", { limits: RECOMMENDED_LIMITS }));
  drive.run(1, "old", "n1");
  const backup = backUp(drive.cluster);
  Object.assign(backup.nodes["n1"] ?? {}, { state: NodeState.LOST, fenced: true });
  drive.must(command("nodeJoined", { info: sampleNode("n2"), incarnation: "n2" }));
  drive.run(2, "plain", "n1");
  drive.run(3, "limited", "n2", memoryLimit(64));
  const { cluster, notes } = restored(backup, hostsOf(drive.cluster));
  expect(cluster.index.use).toEqual(drive.cluster.index.use);
  expect([cluster.index.unplaced.size, cluster.state.nextAddress]).toEqual([
    0,
    drive.cluster.state.nextAddress,
  ]);
  expect(notes).toEqual([
    "node n2 has joined since the backup",
    "container plain on n1 is newer than the backup",
    "container limited on n2 is newer than the backup",
  ]);
});

test.each<[string, RecordStatus, string[]]>([
  [
    "has not run",
    { kind: "restoring", migrationId: "m", stage: "received" },
    ["thaw db on n1", "remove db on n2"],
  ],
  ["runs", RUNNING, ["remove db on n1"]],
])("of a move that was under way, one copy stays if the target's %s", (_, status, steps) => {
  const drive = new Drive("n1", "n2");
  drive.run(1, "db", "n1");
  const [source, target] = hostsOf(drive.cluster) as [Host, Host];
  const record = decodeRecord(source.records[0] ?? "");
  const having = (host: Host, changes: Partial<ContainerRecord>): Host => ({
    ...host,
    records: [encodeRecord({ ...record, ...changes })],
  });
  const hosts = [
    having(source, { status: { ...RUNNING, kind: "frozen", migrationId: "m", sent: "yes" } }),
    having(target, { status, epoch: record.epoch + 1 }),
  ];
  expect(stepsOf(restored(backUp(drive.cluster), hosts).cluster, hosts)).toEqual(steps);
});

test("a container that has moved to a host that is gone is not started on its former host", () => {
  const drive = new Drive("n1", "n2");
  drive.run(1, "db", "n1");
  const hosts = hostsOf(drive.cluster)
    .slice(0, 1)
    .map((host) => ({ ...host, records: [] }));
  const { cluster, notes } = restored(backUp(drive.cluster), hosts, ["n2"]);
  expect([ordersOf(cluster, "n1"), cluster.state.containers[idOf(1)]?.allocation?.node]).toEqual([[], "n2"]);
  expect(notes).toEqual(["no host has the files of container db any more"]);
});

test.each([
  ["updated and scaled", true],
  ["made", false],
])("a service that was %s since the backup keeps its containers", (_, isInBackup) => {
  const world = new ServiceWorld();
  const apply = (spec: ReturnType<typeof webSpec>): void => (world.apply(spec), world.settle());
  if (isInBackup) apply(webSpec("a"));
  const backup = backUp(world.cluster);
  apply(webSpec("b", { replicas: 5 }));
  const { cluster } = restored(backup, hostsOf(world.cluster));
  const options = {
    planned: new PlannedDisruptions(cluster),
    nowMs: NOW_MS,
    leaderSinceMs: NOW_MS,
    newId: () => idOf(99),
  };
  expect(planServices(cluster, options)).toEqual([]);
  expect(cluster.state.services["web"]?.spec).toMatchObject({ replicas: 5, template: { env: { V: "b" } } });
});

test("a host whose records make no sense stops the restore", () => {
  const drive = new Drive("n1");
  drive.run(1, "db", "n1");
  const hosts = hostsOf(drive.cluster).map((host) => ({
    ...host,
    records: host.records.map((text) => text.replace(idOf(1), "__proto__")),
  }));
  expect(() => restored(backUp(drive.cluster), hosts)).toThrow("n1 has a damaged record");
});

test("isolated replicas that are newer than the backup keep their ids and their revision", () => {
  const world = new ServiceWorld("n1");
  world.drive.must(
    command("nodeJoined", {
      info: sampleNode("n1", { features: Object.values(Feature) }),
      incarnation: "i-n1",
    }),
  );
  world.drive.must(
    command("projectSet", {
      project: Project.create({ name: "default", isolated: true, ...USUAL_CONTAINER_LIMITS }),
    }),
  );
  world.apply(webSpec("a", { replicas: 2 }));
  const backup = backUp(world.cluster);
  world.settle();
  const { containers } = restored(backup, hostsOf(world.cluster)).cluster.state;
  expect(
    Object.values(containers).map(({ idSlot = -1, serviceRevision, spec }) => [
      idSlot,
      serviceRevision,
      spec?.sandbox,
    ]),
  ).toEqual(world.containers.map(({ idSlot, spec }) => [idSlot, 1, spec?.sandbox]));
});

/**
 * Checks that no verb that changes something accepts a name that was not typed in full. Every verb of the
 * command and every call of the API must be listed in one of the tables below, so a new one fails this test
 * until it is classified.
 */

import { randomBytes } from "node:crypto";
import { Client, credentials, Metadata, status } from "@grpc/grpc-js";
import type { Command } from "commander";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { GodwitService } from "../../proto/gen/godwit/v1/api.ts";
import { JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import { Network } from "../../proto/gen/godwit/v1/network.ts";
import { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec, MigrationMode, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../api/image/testing/archives.ts";
import { ApiCluster, ask } from "../api/testing/api-cluster.ts";
import { ending } from "./failure.ts";
import { makeProgram, runProgram } from "./program.ts";

/**
 * Prefixes that each match exactly one thing. CHECKPOINT and MIGRATION are replaced by the first five letters
 * of an id.
 */
const SLIP = {
  container: "web",
  node: "worker-1",
  image: "bas",
  service: "sho",
  job: "repor",
  project: "tea",
  volume: "dat",
  network: "bac",
};

const BY_KEY = "uses the whole name as a key, and searches for nothing";

let cluster: ApiCluster;
const ids = { CHECKPOINT: "", MIGRATION: "" };

beforeAll(async () => {
  let url = "";
  cluster = await ApiCluster.start(
    async () => {
      const server = await NatsServer.start();
      ({ url } = server);
      return server;
    },
    (at, name) => SimulatedAgent.start(at, name),
  );
  const { client } = cluster;
  cluster.stack.use(await SimulatedAgent.start(url, "worker-10"));
  await cluster.until("worker-10 to join", () => cluster.scheduler.state().nodes["worker-10"] !== undefined);
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
  await cluster.run("web-db", "n1");
  await cluster.run("other", "n1");
  const template = ContainerSpec.fromPartial({ image: "base", restart: RestartPolicy.ALWAYS });
  const services = [
    { spec: ServiceSpec.fromPartial({ name: "shop", replicas: 1, template }), expectedVersion: 0 },
  ];
  await ask((done) => client.applyServices({ services, dryRun: false }, done));
  await cluster.scheduler.jobs.apply([
    { spec: JobSpec.create({ name: "report", manual: true, template: { image: "base" } }) },
  ]);
  await ask((done) => client.setProject({ name: "team", containers: 5 }, done));
  const volume = { name: "data", project: "", sizeBytes: 2 ** 30, copies: 1, node: "" };
  await ask((done) => client.createVolume(volume, done));
  await ask((done) => client.createNetwork(Network.create({ name: "back" }), done));
  await ask((done) =>
    client.createNetwork(Network.create({ name: "backbone", routed: true, range: "192.0.2.0/28" }), done),
  );
  const checkpoint = await ask<{ id: string }>((done) =>
    client.createCheckpoint({ container: "web-db" }, done),
  );
  const move = {
    nameOrId: "other",
    node: "n2",
    mode: MigrationMode.AUTO,
    blackoutBudgetMs: 0,
    bandwidthBytesPerSecond: 0,
  };
  const migration = await ask<{ id: string }>((done) => client.move({ ...move, dryRun: false }, done));
  const isOver = (): boolean => (cluster.scheduler.state().migrations[migration.id]?.endedAtMs ?? 0) > 0;
  await cluster.until("the move to end", isOver);
  ids.CHECKPOINT = checkpoint.id.slice(0, 5);
  ids.MIGRATION = migration.id.slice(0, 5);
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

/**
 * Returns the part of the state that operators decide; the rest, which the cluster observes, may change
 * meanwhile.
 */
const decided = (): string => {
  const { checkpoints, containers, connectivity, images, networks, nodes, projects, services, volumes } =
    cluster.scheduler.state();
  return JSON.stringify({
    containers: Object.values(containers).map(({ desired, id, removing }) => ({ desired, id, removing })),
    nodes: Object.entries(nodes).map(([name, { labels, schedulable }]) => ({ name, labels, schedulable })),
    kept: [checkpoints, images, networks, projects, services].map((all) => Object.keys(all)),
    connectivity,
    volumes,
    jobs: cluster.scheduler.state().jobs,
    versions: Object.values(services).map(({ version }) => version),
  });
};

describe("commands that change something refuse an incomplete name", () => {
  const READS = "reads";
  const NAMES_NOTHING = "names nothing that is there already";
  const { container, image, job, network, node, project, service, volume } = SLIP;
  const NEEDS_TERMINAL = "needs a terminal, and is an exec otherwise";
  const NEEDS_MACHINE = "needs a control machine, and compares whole names itself";
  const VERBS: {
    readonly [verb: string]:
      | typeof BY_KEY
      | typeof READS
      | typeof NAMES_NOTHING
      | typeof NEEDS_TERMINAL
      | typeof NEEDS_MACHINE
      | readonly string[];
  } = {
    dev: NAMES_NOTHING,
    init: NAMES_NOTHING,
    join: NAMES_NOTHING,
    leave: NAMES_NOTHING,
    doctor: READS,
    report: READS,
    "certificate create": NAMES_NOTHING,
    "certificate renew": NAMES_NOTHING,
    "certificate replace-authority": NAMES_NOTHING,
    "control-plane add": NEEDS_MACHINE,
    "control-plane remove": NEEDS_MACHINE,
    "control-plane replace": NEEDS_MACHINE,
    "control-plane finish": NAMES_NOTHING,
    "cluster backup": READS,
    "cluster restore": NEEDS_MACHINE,
    upgrade: NAMES_NOTHING,
    "node invite": NAMES_NOTHING,
    run: NAMES_NOTHING,
    ps: READS,
    inspect: READS,
    why: READS,
    logs: READS,
    exec: [container, "--", "true"],
    enter: [container],
    console: NEEDS_TERMINAL,
    commit: [container, "new"],
    clone: [container, "new"],
    "image export": READS,
    "image prune": NAMES_NOTHING,
    cp: [import.meta.filename, `${container}:/tmp`],
    update: [container, "--label", "a=b"],
    rename: [container, "shop"],
    "image build": NAMES_NOTHING,
    "image pull": NAMES_NOTHING,
    stop: ["other", container],
    kill: ["other", container],
    pause: ["other", container],
    unpause: ["other", container],
    sleep: ["other", container],
    wake: ["other", container],
    attach: [container],
    wait: [container],
    start: ["other", container],
    restart: ["other", container],
    rm: ["--force", "other", container],
    move: [container, "n2"],
    "move NODE": ["web-db", node],
    "move --cancel": ["--cancel", container],
    apply: NAMES_NOTHING,
    diff: READS,
    down: BY_KEY,
    "app ls": READS,
    "app inspect": READS,
    ...{ "job ls": READS, "job inspect": READS, "job wait": READS, "job logs": READS },
    ...{ "job run": [job], "job stop": [job], "job suspend": [job], "job resume": [job], "job rm": [job] },
    schema: READS,
    "service ls": READS,
    "service inspect": READS,
    "service ps": READS,
    "service history": READS,
    "service logs": READS,
    "service restart": [service],
    "service rm": [service],
    "service rollback": [service],
    "service scale": [service, "2"],
    status: READS,
    "image import": NAMES_NOTHING,
    "image ls": READS,
    "image rm": ["base", image],
    migrations: READS,
    "migrations --cancel": ["--cancel", "MIGRATION"],
    "node ls": READS,
    "node cordon": ["n1", node],
    "node uncordon": ["n1", node],
    "node wake": ["n1", node],
    "node exempt": ["n1", node],
    "node label": [node, "zone=a"],
    "node zone": [node, "a"],
    "node trust": [node, Buffer.alloc(32, 0xf8).toString("base64url")],
    "node rm": ["--is-off", node],
    "node drain": [node],
    "node drain --cancel": ["--cancel", node],
    "node evacuate": [node],
    "node leaving": [node, "--in", "1m"],
    "node leaving --cancel": ["--cancel", node],
    "node return": [node],
    "node return --cancel": ["--cancel", node],
    "maintenance run": ["--nodes", node, "--", "true"],
    events: READS,
    version: READS,
    failover: NAMES_NOTHING,
    protect: BY_KEY,
    "what-if": READS,
    "drain-on-shutdown": NAMES_NOTHING,
    "verify-moves": NAMES_NOTHING,
    "direct-moves": NAMES_NOTHING,
    balance: NAMES_NOTHING,
    stats: READS,
    "project ls": READS,
    "project set": NAMES_NOTHING,
    "project rm": [project],
    placement: NAMES_NOTHING,
    "limits ls": READS,
    "limits set": NAMES_NOTHING,
    "kept ls": READS,
    "kept restore": NAMES_NOTHING,
    "kept rm": NAMES_NOTHING,
    "kept for": NAMES_NOTHING,
    "volume create": ["new", "--size", "1g", "--node", node],
    "volume ls": READS,
    "volume inspect": READS,
    "volume export": READS,
    "volume resize": [volume, "2g"],
    "volume copies": [volume, "2"],
    "volume convert": [volume, "xfs"],
    "volume move": [volume, "n1"],
    "volume rm": ["data", volume],
    "volume snapshot ls": READS,
    "volume snapshot create": [volume],
    "volume snapshot restore": [volume, "old"],
    "volume snapshot rm": [volume, "old"],
    "network create": NAMES_NOTHING,
    "ingress on": NAMES_NOTHING,
    "ingress off": NAMES_NOTHING,
    "ingress show": READS,
    "ingress root": READS,
    "route ls": READS,
    "network ls": READS,
    "network inspect": READS,
    "network show": READS,
    "network set": ["--entry", network],
    "network share": [network, "guest"],
    "network rm": ["back", network],
    "snapshot create": [container],
    "snapshot ls": READS,
    "snapshot restore": [container, "old"],
    "snapshot rm": [container, "old"],
    "backup init": NAMES_NOTHING,
    "backup create": [container],
    "backup ls": READS,
    "backup verify": READS,
    "backup restore": NAMES_NOTHING,
    "backup get": READS,
    "backup rm": NAMES_NOTHING,
    "backup definitions create": NAMES_NOTHING,
    "backup definitions ls": READS,
    "backup definitions restore": NAMES_NOTHING,
    "backup definitions rm": NAMES_NOTHING,
    whoami: READS,
    login: READS,
    "token ls": READS,
    "context ls": READS,
    "access ls": READS,
    "access invite": READS,
    audit: READS,
    "secret ls": READS,
    "config ls": READS,
    "config cat": READS,
    convert: READS,
    completion: READS,
    complete: READS,
    "token create": NAMES_NOTHING,
    "secret set": NAMES_NOTHING,
    "config set": NAMES_NOTHING,
    "token revoke": BY_KEY,
    "access set": BY_KEY,
    "access revoke": BY_KEY,
    "access rm": BY_KEY,
    logout: BY_KEY,
    "context use": BY_KEY,
    "context unset": NAMES_NOTHING,
    "context add": BY_KEY,
    "context rm": BY_KEY,
    "secret rm": BY_KEY,
    "config rm": BY_KEY,
    "checkpoint create": [container],
    "checkpoint ls": READS,
    "checkpoint restore": ["CHECKPOINT"],
    "checkpoint restore --node": ["CHECKPOINT", "--node", "n2"],
    "checkpoint rm": ["CHECKPOINT"],
  };

  const leaves = (command: Command, path: readonly string[]): string[] =>
    command.commands.length === 0
      ? [path.join(" ")]
      : command.commands.flatMap((child) => leaves(child, [...path, child.name()]));

  test("every command is listed in this test", () => {
    expect(leaves(makeProgram(), []).filter((verb) => VERBS[verb] === undefined)).toEqual([]);
  });

  const changing = Object.entries(VERBS).flatMap(([verb, args]) =>
    typeof args === "string" ? [] : [{ verb, args }],
  );
  test.each(changing)("godwit $verb", async ({ verb, args }) => {
    const before = decided();
    const words = verb.split(" ").filter((word) => /^[a-z]+$/.test(word));
    const given = args.map((word) => (word in ids ? ids[word as keyof typeof ids] : word));
    const failure = await runProgram([...words, "--api", cluster.unixAddress, ...given]).then(
      () => undefined,
      (error: unknown) => ending(error, ""),
    );
    expect(failure).toMatchObject({
      exitCode: 1,
      line: expect.stringMatching(/^no [a-z]+ '.*'; did you mean '/),
    });
    expect(decided()).toBe(before);
  });
});

describe("API calls that change something refuse an incomplete name, as older commands rely on it", () => {
  const READS = "reads";
  const NAMES_NOTHING = "names nothing that is there already";
  const { container, image, job, network, node, project, service, volume } = SLIP;
  const move = {
    nameOrId: "web-db",
    node: "n2",
    mode: MigrationMode.AUTO,
    blackoutBudgetMs: 0,
    dryRun: false,
    bandwidthBytesPerSecond: 0,
  };
  const CALLS: {
    readonly [call in keyof typeof GodwitService]:
      typeof BY_KEY | typeof READS | typeof NAMES_NOTHING | readonly object[];
  } = {
    status: READS,
    leader: READS,
    importImage: NAMES_NOTHING,
    exportImage: READS,
    commitContainer: [{ nameOrId: container, image: "new" }],
    listImages: READS,
    listRoutes: READS,
    inspectIngress: READS,
    startIngress: NAMES_NOTHING,
    stopIngress: NAMES_NOTHING,
    removeImage: [{ name: image }],
    run: NAMES_NOTHING,
    planRun: READS,
    listContainers: READS,
    // Commands of the first version use this call to look up what they then stop or remove.
    inspectContainer: [{ nameOrId: container }],
    watchContainer: READS,
    why: READS,
    setDesired: [{ nameOrId: container, action: "stop" }],
    signalContainer: [{ nameOrId: container, signal: "HUP" }],
    updateContainer: [{ nameOrId: container, restart: true }],
    removeContainer: [{ nameOrId: container, force: true }],
    exec: [
      {
        part: {
          $case: "start",
          value: {
            ...{ nameOrId: container, command: ["true"], tty: false, stdin: false, env: {}, user: "" },
            ...{ workingDir: "", rows: 0, columns: 0 },
          },
        },
      },
    ],
    logs: READS,
    move: [
      { ...move, nameOrId: container },
      { ...move, node },
    ],
    watchMigration: READS,
    listMigrations: READS,
    cancelMigration: [{ id: "MIGRATION" }],
    listNodes: READS,
    trustNodeKey: [{ node, key: randomBytes(32) }],
    setNodeLabels: [{ node, set: { zone: "a" }, remove: [] }],
    setSchedulable: [{ node, schedulable: false }],
    setNodeZone: [{ node, zone: "a" }],
    setNodePower: [{ node, exempt: true, wake: false }],
    listKept: READS,
    // Only agents keep files, and this cluster has none.
    restoreKept: NAMES_NOTHING,
    removeKept: NAMES_NOTHING,
    setKeep: NAMES_NOTHING,
    createVolume: [{ name: "new", project: "", sizeBytes: 2 ** 30, copies: 1, node }],
    importVolume: NAMES_NOTHING,
    exportVolume: READS,
    exportPath: READS,
    readVolumeSource: READS,
    inspectVolumeFiles: READS,
    setVolumeSource: [{ name: volume, listing: Buffer.alloc(0), createdAtMs: 0 }],
    editVolume: [{ name: volume, edits: [] }],
    shareNetwork: [{ name: network, project: "guest", ends: false }],
    listVolumes: READS,
    inspectVolume: READS,
    moveVolume: [
      { name: volume, node: "n1" },
      { name: "data", node },
    ],
    updateVolume: [{ name: volume, copies: 2 }],
    removeVolume: [{ name: volume }],
    createVolumeSnapshot: [{ name: volume, snapshot: "new" }],
    restoreVolumeSnapshot: [{ name: volume, snapshot: "old" }],
    removeVolumeSnapshot: [{ name: volume, snapshot: "old" }],
    invite: NAMES_NOTHING,
    createNetwork: NAMES_NOTHING,
    planApplication: READS,
    applyApplication: BY_KEY,
    pruneApplication: BY_KEY,
    listApplications: READS,
    inspectApplication: READS,
    listNetworks: READS,
    inspectNetwork: READS,
    removeNetwork: [{ name: network }],
    setConnectivity: [{ entry: { network, address: "" } }],
    createSnapshot: [{ container, name: "new" }],
    listSnapshots: READS,
    restoreSnapshot: [{ container, name: "old" }],
    removeSnapshot: [{ container, name: "old" }],
    copySnapshot: [{ container, name: "old", newContainer: "new", node: "" }],
    initBackups: NAMES_NOTHING,
    createBackup: [{ container }],
    listBackups: READS,
    restoreBackup: [{ backup: "web-db", name: "", node }],
    readBackup: READS,
    saveDefinitions: NAMES_NOTHING,
    listDefinitions: READS,
    restoreDefinitions: NAMES_NOTHING,
    removeDefinitions: NAMES_NOTHING,
    verifyBackups: READS,
    scheduleVerification: NAMES_NOTHING,
    removeBackup: NAMES_NOTHING,
    createCheckpoint: [{ container }],
    listCheckpoints: READS,
    restoreCheckpoint: [{ id: "CHECKPOINT", node: "" }],
    removeCheckpoint: [{ id: "CHECKPOINT" }],
    setLease: NAMES_NOTHING,
    setProtection: BY_KEY,
    whatIf: READS,
    acknowledgeLosses: NAMES_NOTHING,
    listProtections: READS,
    setFailover: NAMES_NOTHING,
    setVerifyMoves: NAMES_NOTHING,
    setDirectMoves: NAMES_NOTHING,
    removeNode: [{ node, isOff: true }],
    drain: [{ node, deadlineSeconds: 0, parallel: 0, dryRun: false, force: false }],
    cancelDrain: [{ node }],
    returnNode: [{ node, parallel: 0, perLink: 0, dryRun: false, follow: false }],
    cancelReturn: [{ node }],
    announceLeaving: [{ node, inMs: 60_000, dryRun: false }],
    inspectLeaving: READS,
    cancelLeaving: [{ node }],
    setShutdownDrain: NAMES_NOTHING,
    events: READS,
    ...{ applyJobs: NAMES_NOTHING, listJobs: READS, inspectJob: READS, watchJob: READS, jobLogs: READS },
    runJob: [{ name: job }],
    stopJob: [{ name: job, run: 0 }],
    suspendJob: [{ name: job, suspended: true }],
    removeJob: [{ name: job }],
    applyServices: NAMES_NOTHING,
    listServices: READS,
    inspectService: READS,
    watchService: READS,
    scaleService: [{ name: service, replicas: 3 }],
    rollBackService: [{ name: service, revision: 0 }],
    restartService: [{ name: service }],
    readServiceFailure: READS,
    removeService: [{ name: service }],
    balanceStatus: READS,
    setBalance: NAMES_NOTHING,
    planBalance: READS,
    runBalance: NAMES_NOTHING,
    listStats: READS,
    listProjects: READS,
    setProject: NAMES_NOTHING,
    removeProject: [{ name: project }],
    getPlacementDefault: READS,
    setPlacementDefault: NAMES_NOTHING,
    getDefaultLimits: READS,
    setDefaultLimits: NAMES_NOTHING,
    whoAmI: READS,
    listAccess: READS,
    audit: READS,
    listSecrets: READS,
    readConfig: READS,
    overview: READS,
    history: READS,
    containerHistory: READS,
    createToken: NAMES_NOTHING,
    setSecret: NAMES_NOTHING,
    setAccess: BY_KEY,
    removeAccess: BY_KEY,
    removeSecret: BY_KEY,
  };

  const requests = Object.entries(CALLS).flatMap(([call, given]) =>
    typeof given === "string" ? [] : given.map((request) => ({ call, request })),
  );
  test.each(requests)("$call $request", async ({ call, request }) => {
    const { path, requestSerialize } = GodwitService[call as keyof typeof GodwitService];
    const filled = Object.entries(request).map(([key, value]) => [
      key,
      ids[value as keyof typeof ids] ?? value,
    ]);
    const bytes = (requestSerialize as (value: unknown) => Buffer)(Object.fromEntries(filled));
    const before = decided();
    // A call with one request is the same on the wire whether it returns one answer or a stream.
    const raw = new Client(cluster.unixAddress, credentials.createInsecure());
    const identity = (given: Buffer): Buffer => given;
    const stream = raw.makeServerStreamRequest(path, identity, identity, bytes, new Metadata());
    const answers = Array.fromAsync(stream as AsyncIterable<Buffer>);
    await expect(answers).rejects.toMatchObject({
      code: status.NOT_FOUND,
      details: expect.stringMatching(/^no [a-z]+ '.*'; did you mean '/),
    });
    raw.close();
    expect(decided()).toBe(before);
  });
});

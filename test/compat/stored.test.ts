/**
 * Checks that what each release has stored (stored/v1 and so on) is read completely: today's scheduler and
 * agent must describe it as the released ones did. Additions are allowed.
 */

import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { unmountBelow } from "../../agent/native/remove-tree.ts";
import { missing } from "./spoken/missing.ts";
import { storedFolder, unpack } from "./stored/archive.ts";
import { contextsOf } from "./stored/contexts.ts";
import { clusterOf, hostOf, migrateHost, stateOf } from "./stored/host.ts";
import { ingressOf } from "./stored/ingress.ts";
import {
  backupsOf,
  outliveRetention,
  restoreCluster,
  secretsOf,
  settingsOf,
  USES,
  usesOf,
} from "./stored/outside.ts";
import { answersOf, type Answers } from "./stored/questions.ts";
import { sleepersOf } from "./stored/sleepers.ts";
import { volumesOf } from "./stored/volumes.ts";
import { RELEASES, releasesSince, REPOSITORY, type Release } from "./tree.ts";

/** These tests start servers, and the machine may be busy. */
const SLOW = { timeout: 240_000 };

/** Programs do not read these texts. */
const REWORDED = [
  /^volume ls -o json\.\d+\.fault was "/,
  /^events -o json\.\d+\.message was "/,
  /^balance status -o json\.idleBecause\.\d+ was "/,
];
/** Leases are not stored. On a busy machine they begin to run down before the question is asked. */
const RUNS_DOWN = /^node ls -o json\.\d+\.lease was 3600000, is 3\d{6}$/;
/** Intended changes, where a release was wrong. */
const CORRECTED: { readonly [release: string]: readonly RegExp[] } = {
  // It gave up a container's files with its host, without being asked to.
  v1: [/^inspect \w+ -o json\.spec\.failover was "auto", is "checkpoint"$/],
  // It left out the disk that the scheduler reserves for a sleeper's memory.
  v3: [/^node ls -o json\.0\.diskReservedBytes was 268435456, is 268571450$/],
};
/** v1 had no volumes, backups, secrets or roles. */
const SINCE_V2 = releasesSince("v2");

let scratch = "";
beforeAll(async () => {
  scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
});
afterAll(async () => {
  await unmountBelow(scratch);
  // The host's part of the test may still be writing copies of records.
  await rm(scratch, { recursive: true, maxRetries: 10 });
});

/** Returns a new folder with the content of an archive. */
async function unpacked(release: Release, name: string): Promise<string> {
  const folder = await mkdtemp(join(scratch, `${name}-`));
  await unpack(release, name, folder);
  return folder;
}

/** Returns a new folder with a release's host, as today's agent leaves it before it adopts the containers. */
async function migratedHost(release: Release): Promise<string> {
  const folder = await unpacked(release, "host");
  await migrateHost(REPOSITORY, folder);
  return folder;
}

const recorded = async <T = unknown>(release: Release, name: string): Promise<T> =>
  parse(await readFile(join(storedFolder(release), name), "utf8")) as T;
const asJson = (value: object): unknown => JSON.parse(JSON.stringify(value));

/**
 * Returns the time of the last event. The recorded drain has a deadline, so the scheduler must run at the
 * time when the cluster was switched off.
 */
const lastEventMs = (answers: unknown): number => {
  const { "events -o json": events = [] } = answers as {
    readonly "events -o json"?: readonly { readonly at?: string }[];
  };
  return Math.max(...events.flatMap(({ at }) => (at === undefined ? [] : Date.parse(at))));
};

/** Runs today's scheduler on a nats-server's folder, and lists where its answers differ from the release's. */
async function changedAnswers(release: Release, store: string): Promise<string[]> {
  const before = await recorded<Answers>(release, "answers.yaml");
  const outside = SINCE_V2.includes(release) ? await unpacked(release, "outside") : undefined;
  const answers = await answersOf(REPOSITORY, store, {
    // The others need a token or files, and `usesOf` asks them.
    questions: Object.keys(before).filter((line) => /^(?!whoami).* -o json$/.test(line)),
    clockMs: lastEventMs(before),
    checkpoints: (before["checkpoint ls -o json"] as unknown[]).length,
    ...(outside !== undefined && {
      settings: await settingsOf(outside),
      more: (address) =>
        usesOf(
          REPOSITORY,
          outside,
          address,
          USES.filter((line) => line in before),
        ),
    }),
  });
  const intended = [...REWORDED, RUNS_DOWN, ...(CORRECTED[release.name] ?? [])];
  return missing(before, answers).filter((change) => !intended.some((one) => one.test(change)));
}

describe.for(RELEASES)("$name", (release) => {
  test.for(["log", "snapshots"])("a cluster is read from its %s", SLOW, async (name) => {
    expect(await changedAnswers(release, await unpacked(release, name))).toEqual([]);
  });

  test("a host's containers, files, checkpoints and keys are found", SLOW, async () => {
    const state = await stateOf(REPOSITORY, await unpacked(release, "log"));
    const found = asJson(await hostOf(REPOSITORY, await migratedHost(release), state)) as {
      streamKey: string;
    };
    expect(missing(await recorded(release, "host.yaml"), found)).toEqual([]);
    // The cluster would refuse the host with another key.
    expect(found.streamKey).toBe(state.nodes["n1"]?.info?.streamKey.toString("hex"));
  });
});

describe.for(SINCE_V2)("$name", (release) => {
  test("volumes and their replicas have their files and snapshots", SLOW, async () => {
    const state = await stateOf(REPOSITORY, await unpacked(release, "log"));
    const found = {
      volumes: await volumesOf(REPOSITORY, join(await migratedHost(release), "data/volumes"), "n1", state),
      replicas: await volumesOf(REPOSITORY, await unpacked(release, "replicas"), "n2", state),
    };
    expect(missing(await recorded(release, "volumes.yaml"), asJson(found))).toEqual([]);
  });

  test("a scheduled backup outlives the retention of a namesake, with all its data", SLOW, async () => {
    const outside = await unpacked(release, "outside");
    const { backups } = await recorded<{ backups: object }>(release, "outside.yaml");
    expect(await outliveRetention(outside)).toMatchObject(
      [...Object.keys(backups), "second"].map((id) => ({ id, scheduled: true, damage: "" })),
    );
    expect(missing(backups, asJson(await backupsOf(REPOSITORY, outside)))).toEqual([]);
  });

  test("secrets, backups of containers and the backup of the cluster open", SLOW, async () => {
    const outside = await unpacked(release, "outside");
    const store = join(scratch, `restored-${release.name}`);
    const manifest = await restoreCluster(REPOSITORY, outside, store);
    const found = {
      manifest,
      secrets: await secretsOf(REPOSITORY, outside, await stateOf(REPOSITORY, store)),
      backups: await backupsOf(REPOSITORY, outside),
    };
    expect(missing(await recorded(release, "outside.yaml"), asJson(found))).toEqual([]);
    expect(await changedAnswers(release, store)).toEqual([]);
  });
});

describe.for(releasesSince("v3"))("$name", (release) => {
  test("a sleeper's memory and dump open with the key that the scheduler derives", SLOW, async () => {
    const cluster = await clusterOf(REPOSITORY, await unpacked(release, "log"));
    const found = await sleepersOf(REPOSITORY, await migratedHost(release), cluster);
    expect(found).toHaveProperty("sleeper");
    expect(missing(await recorded(release, "sleepers.yaml"), asJson(found))).toEqual([]);
  });

  test("a user's contexts lead to the same clusters with the same credentials", async () => {
    const found = await contextsOf(REPOSITORY, await unpacked(release, "outside"));
    expect(missing(await recorded(release, "contexts.yaml"), asJson(found))).toEqual([]);
  });
});

describe.for(releasesSince("v4"))("$name", (release) => {
  test(
    "the proxy has its routes, and certificates from a secret and in its volume's replica",
    SLOW,
    async () => {
      const cluster = await clusterOf(REPOSITORY, await unpacked(release, "log"));
      const [outside, replicas] = [await unpacked(release, "outside"), await unpacked(release, "replicas")];
      const found = await ingressOf(REPOSITORY, outside, replicas, cluster);
      expect(found).toMatchObject({ obtained: { "pages.localhost": {} }, uploaded: { "own.localhost": {} } });
      expect(missing(await recorded(release, "ingress.yaml"), asJson(found))).toEqual([]);
    },
  );

  // The tests above compare with these files, so they prove only what is in them.
  test("the recording has isolated containers, XFS replicas, a built image and a followed folder", async () => {
    const isolated = {
      record: { spec: { sandbox: { isolated: true, idSlot: expect.any(Number) as number } } },
    };
    expect(await recorded(release, "host.yaml")).toMatchObject({
      containers: { walled: isolated, dozer: isolated },
    });
    expect(await recorded(release, "sleepers.yaml")).toHaveProperty("dozer");
    const onXfs = { "content.pages": { notes: { fileSystem: "xfs" } } };
    expect(await recorded(release, "volumes.yaml")).toMatchObject({ volumes: onXfs, replicas: onXfs });
    // No host runs, so this needs the image's record of its inputs, and the stored listing of the folder.
    const answers = await recorded<Answers>(release, "answers.yaml");
    expect(answers["diff pages.yaml"]).toBe("= volume content.pages: no change\n= front.pages: no change\n");
  });
});

/** Tests the archive of the audit trail with a real scheduler and nats-server. The tests run its rounds themselves. */

import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { jetstreamManager } from "@nats-io/jetstream";
import { expect, test } from "vitest";

import { AUDIT_HOLD_SUBJECT, AUDIT_STREAM, AUDIT_SUBJECT } from "../../../proto/contract/subjects.ts";
import { AuditPage, AuditRecord, AuditRequest } from "../../../proto/gen/godwit/v1/access.ts";
import { type Scheduler, startScheduler } from "../../../scheduler/mod.ts";
import { silent } from "../../../scheduler/testing/sample.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { runCommand } from "../../cli/testing/run-command.ts";
import { loadStreams, saveStreams } from "../../machine/control/streams.ts";
import { LayerStore } from "../image/layer-store.ts";
import { startApi } from "../server.ts";
import { type ArchiveOptions, AuditArchive } from "./archive.ts";
import { readTrail } from "./reader.ts";
import { SegmentStore } from "./store.ts";

/** A name keeps 30 of the tests' records, and a segment holds 26. */
const retention = { keepDays: 30, shareBytes: 310_000, maxBytes: 2 ** 30 };
const ABOUT = "x".repeat(10_000);
const NEVER = new AbortController().signal;

async function startTrail(backup?: string) {
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await NatsServer.start());
  const connection = stack.use(await server.connect());
  if (backup !== undefined) await loadStreams(connection, backup, 1);
  const layers = await LayerStore.open(connection, 1);
  const store = new SegmentStore(connection);
  const clock = { aheadMs: 0 };
  const nowMs = (): number => Date.now() + clock.aheadMs;
  const addScheduler = async (id: string): Promise<Scheduler> =>
    owned.use(await startScheduler({ connection, settings: server.settings, id, logger: silent, nowMs }));
  const owned = stack.move();
  const scheduler = await addScheduler("s1");
  await scheduler.lead();
  const archiveOf = (more: Partial<ArchiveOptions> = {}): AuditArchive =>
    new AuditArchive({ scheduler, store, retention, logger: silent, ...more });
  const { streams } = await jetstreamManager(connection);
  return {
    ...{ addScheduler, archiveOf, clock, connection, layers, scheduler, store, streams },
    call: (who: string, count: number, leader = scheduler) =>
      Promise.all(
        Array.from({ length: count }, () =>
          leader.access.beginCall(AuditRecord.create({ who, call: "run", about: ABOUT, result: "ok" })),
        ),
      ),
    /** Lists the trail as runs of numbers, each with its caller or with the reason of its gap. */
    list: async (request: Partial<AuditRequest> = {}, leader = scheduler): Promise<string> => {
      const wish = AuditRequest.create({ ...request, pages: true });
      const parts = [];
      for await (const { page = Buffer.alloc(0) } of readTrail(
        archiveOf({ scheduler: leader }),
        leader,
        wish,
        NEVER,
      )) {
        const { gaps, records } = AuditPage.decode(page);
        const ones = records.map(({ number, who }) => ({ first: number, last: number, reason: who }));
        parts.push(...[...ones, ...gaps].sort((a, b) => a.first - b.first));
      }
      const runs: typeof parts = [];
      for (const part of parts) {
        const run = runs.at(-1);
        if (run?.reason === part.reason && run.last + 1 === part.first) run.last = part.last;
        else runs.push(part);
      }
      return runs.map(({ first, last, reason }) => `${first}-${last} ${reason}`).join(", ");
    },
    stored: async (): Promise<number> => (await streams.info(AUDIT_STREAM)).state.messages,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

async function settle(archive: AuditArchive): Promise<void> {
  while (await archive.round());
}

test("records leave the state, a flood drops only its own, and age drops all", async () => {
  await using trail = await startTrail();
  const archive = trail.archiveOf();
  await trail.call("anna", 3);
  await trail.call("flood", 200);
  await trail.call("anna", 2);
  const follower = readTrail(
    archive,
    trail.scheduler,
    AuditRequest.create({ follow: true, who: "anna" }),
    NEVER,
  );
  const followed = async (): Promise<unknown> => (await follower.next()).value?.number;
  expect(await followed()).toBe(1);
  trail.clock.aheadMs = 60_000;
  await settle(archive);
  expect(archive.trail.ended).toEqual([]);
  expect(await trail.stored()).toBe(archive.trail.archive?.segments.length);
  await trail.call("anna", 1);
  expect(await trail.list()).toBe("1-3 anna, 4-173 share, 174-203 flood, 204-206 anna");
  expect(await trail.list({ who: "anna" })).toBe("1-3 anna, 204-206 anna");
  expect(await trail.list({ afterNumber: 99, who: "flood" })).toBe("100-173 share, 174-203 flood");
  expect(await trail.list({ call: "exec" })).toBe("4-173 share");
  expect(await trail.list({ sinceMs: Date.now() + 30_000 })).toBe("206-206 anna");
  for (const number of [2, 3, 204, 205, 206]) expect(await followed()).toBe(number);
  await follower.return(undefined);

  trail.clock.aheadMs = 31 * 86_400_000;
  await settle(archive);
  await trail.call("anna", 1);
  expect(await trail.list()).toBe("1-206 age, 207-207 anna");
  expect(await trail.stored()).toBe(1);
});

test("nothing is lost, doubled or left behind if the leader dies before or after any step", async () => {
  await using trail = await startTrail();
  const { scheduler, store } = trail;
  const died = new Set<string>();
  await trail.call("anna", 1);
  // Each leader gets one step further than the one before, until one has finished.
  for (let lifetime = 1, isDone = false; !isDone; lifetime += 1) {
    let steps = 0;
    const mortal =
      <A extends unknown[], R>(name: string, step: (...given: A) => Promise<R>) =>
      async (...given: A): Promise<R> => {
        const mayDie = (when: string): void => {
          if ((steps += 1) < lifetime) return;
          died.add(`${when} ${name}`);
          throw new Error("dead");
        };
        mayDie("before");
        const result = await step(...given);
        mayDie("after");
        return result;
      };
    const access = Object.create(scheduler.access) as Scheduler["access"];
    access.archive = mortal("commit", (segment) => scheduler.access.archive(segment));
    const archive = trail.archiveOf({
      scheduler: { access, leads: true, confirm: () => scheduler.confirm(), state: () => scheduler.state() },
      store: {
        open: () => store.open(),
        get: (key) => store.get(key),
        isHeld: () => store.isHeld(),
        put: mortal("put", (key, page) => store.put(key, page)),
        remove: mortal("remove", (key) => store.remove(key)),
      },
    });
    await trail.call("flood", 26);
    await settle(archive).catch((error: unknown) => expect(error).toEqual(new Error("dead")));
    isDone = died.size === 6;
    await trail.call("flood", lifetime % 2);
    expect(await trail.list()).toMatch(/^1-1 anna, (2-\d+ share, )?\d+-\d+ flood$/);
    if (lifetime % 2 === 0) await settle(trail.archiveOf());
  }
  const archive = trail.archiveOf();
  trail.clock.aheadMs = 60_000;
  await settle(archive);
  const last = archive.trail.archive?.segments.at(-1)?.last ?? 0;
  expect(await trail.list()).toBe(`1-1 anna, 2-${last - 30} share, ${last - 29}-${last} flood`);
  expect(await trail.stored()).toBe(archive.trail.archive?.segments.length);
});

test("a leader that was replaced in the middle of a step changes nothing, and its segment is deleted", async () => {
  await using trail = await startTrail();
  const next = await trail.addScheduler("s2");
  const successor = trail.archiveOf({ scheduler: next });
  await trail.call("anna", 10);
  trail.clock.aheadMs = 60_000;
  const store = new SegmentStore(trail.connection);
  store.put = async (key, page) => {
    await trail.store.put(key, page);
    await next.lead();
    await trail.call("ben", 20, next);
    await settle(successor);
  };
  await expect(trail.archiveOf({ store }).round()).rejects.toMatchObject({ code: "unavailable" });
  expect(await trail.list({}, next)).toBe("1-10 anna, 11-30 ben");
  expect(await trail.stored()).toBe(1);
});

test("a backup has the whole trail, and nothing is deleted while it is made", async () => {
  await using trail = await startTrail();
  await using folder = await mkdtempDisposable(join(tmpdir(), "godwit-audit-"));
  const archive = trail.archiveOf();
  await trail.call("anna", 1);
  await trail.call("flood", 60);
  const hold = trail.connection.subscribe(AUDIT_HOLD_SUBJECT, {
    callback: (_, question) => void question.respond(),
  });
  await settle(archive);
  expect(await trail.stored()).toBe(archive.trail.archive?.revision);
  hold.unsubscribe();
  const saving = saveStreams(trail.connection, folder.path);
  expect(await trail.store.isHeld()).toBe(true);
  await saving;
  await settle(archive);
  expect(await trail.stored()).toBe(archive.trail.archive?.segments.length);

  await using restored = await startTrail(folder.path);
  await settle(restored.archiveOf());
  expect(await restored.list()).toBe(await trail.list());
  expect(await restored.stored()).toBe(await trail.stored());
});

test("the command shows gaps, verifies an export that has some, and tells a lost segment from retention", async () => {
  await using trail = await startTrail();
  await using folder = await mkdtempDisposable(join(tmpdir(), "godwit-audit-"));
  await trail.call("anna", 1);
  await trail.call("flood", 103);
  await settle(trail.archiveOf());
  const { connection, layers, scheduler } = trail;
  await using api = await startApi({
    ...{
      connection,
      layers,
      scheduler,
      logger: silent,
      dataDir: folder.path,
      maxImageBytes: 2 ** 20,
      version: "1",
    },
    listen: [{ kind: "unix", path: join(folder.path, "api.sock") }],
  });
  const audit = (...words: string[]) =>
    runCommand(["audit", ...words], { api: api.addresses[0] ?? "", timeoutMs: 60_000 });
  const { stderr, stdout } = await audit("-o", "json");
  expect(stderr).toBe(
    "godwit: the cluster no longer has the records 2 to 74: dropped, because the share of flood was full\n",
  );
  await writeFile(join(folder.path, "export"), stdout);
  expect((await audit("--verify", join(folder.path, "export"))).stdout).toContain(
    "complete but for 73 that its retention",
  );

  const { digest, first, last, revision } = scheduler.state().audit?.archive?.segments.at(-1) ?? {};
  await trail.streams.purge(AUDIT_STREAM, { filter: `${AUDIT_SUBJECT}.${revision}.${digest}` });
  expect((await audit("--who", "flood")).stdout).toContain(
    `-- the cluster no longer has the records ${first} to ${last}: LOST`,
  );
});

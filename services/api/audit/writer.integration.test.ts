/** Tests the limits of the audit writer with a real scheduler. No archive runs, so all records stay in the state. */

import { afterAll, beforeAll, expect, test, vi } from "vitest";

import { GodwitError } from "../../../shared/error.ts";
import { type Scheduler, startScheduler } from "../../../scheduler/mod.ts";
import { silent } from "../../../scheduler/testing/sample.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { AuditWriter } from "./writer.ts";

const stack = new AsyncDisposableStack();
let scheduler: Scheduler;
let writer: AuditWriter;

beforeAll(async () => {
  const server = stack.use(await NatsServer.start());
  const connection = stack.use(await server.connect());
  scheduler = stack.use(
    await startScheduler({ connection, settings: server.settings, id: "s1", logger: silent }),
  );
  await scheduler.lead();
  writer = new AuditWriter(scheduler, silent);
});
afterAll(() => stack.disposeAsync());

const begin = (who: string, about = "", revoked = new AbortController()) =>
  writer.begin(
    { who, from: "", call: "run", about },
    { credential: { kind: who === "root" ? "root" : "cert", name: who, isAdminByDefault: false }, revoked },
  );

async function recordsOf(name: string) {
  await writer.flushed();
  const { ended = [], open = [] } = scheduler.state().audit ?? {};
  return [...ended, ...open].filter(({ who }) => who === name);
}

test("beyond the limit of refusals, a call that has changed something still gets its record", async () => {
  for (const about of [...Array<string>(61).fill("idle"), "changed", "revoked", "idle"]) {
    const revoked = new AbortController();
    const call = begin("eve", about, revoked);
    if (about === "changed") call.onChange();
    if (about === "revoked") revoked.abort();
    call.end(new GodwitError("denied", "no"));
  }
  expect((await recordsOf("eve")).slice(-2).map(({ about }) => about)).toEqual(["changed", "revoked"]);
});

test.each([true, false])(
  "a call whose beginning timed out gets one record (it had reached the log: %s)",
  async (isStored) => {
    const { access } = scheduler;
    const beginCall = access.beginCall.bind(access);
    vi.spyOn(access, "beginCall").mockImplementationOnce(async (record) => {
      if (isStored) await beginCall(record);
      throw new GodwitError("unavailable", "the log did not answer");
    });
    const call = begin(`late-${isStored}`);
    await expect(call.stored).rejects.toMatchObject({ code: "unavailable" });
    call.end();
    expect(await recordsOf(`late-${isStored}`)).toMatchObject([{ result: "ok" }]);
    vi.restoreAllMocks();
  },
);

test("while the archive fails, status warns, and a name that fills the state is refused unless it is root", async () => {
  for (const who of ["flood", "root"]) {
    const calls = Array.from({ length: 130 }, () => begin(who, "x".repeat(65_000)));
    await Promise.all(calls.map(({ stored }) => stored));
    for (const call of calls) call.end();
  }
  await writer.flushed();
  expect(() => begin("flood")).toThrow("has not stored the earlier calls of flood");
  await Promise.all([begin("anna").stored, begin("root").stored]);
  expect(scheduler.status().warnings).toContainEqual(expect.stringContaining("audit records wait"));
});

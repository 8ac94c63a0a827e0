import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ContainerInfo } from "../../proto/gen/godwit/v1/api.ts";
import { patiently, waitForContainer, type WaitsFor } from "./patience.ts";

const MINUTE_MS = 60_000;
let said: string[];
beforeEach(() => {
  vi.useFakeTimers();
  said = [];
  vi.spyOn(process.stderr, "write").mockImplementation((text) => said.push(String(text)) > 0);
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const forever = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => signal.addEventListener("abort", () => reject(new Error("aborted"))));

test("a wait names its reason once, and ends with it after the container's grace period and the limit", async () => {
  const info = ContainerInfo.fromPartial({
    state: "stopping",
    node: "n1",
    spec: { name: "db", stopGraceSeconds: 60 },
  });
  const ended = waitForContainer(info, new AbortController().signal, (signal, see) => {
    see(info);
    return forever(signal);
  }).catch((error: Error) => error.message);
  await vi.advanceTimersByTimeAsync(MINUTE_MS);
  expect(said).toEqual([]);
  await vi.advanceTimersByTimeAsync(30 * MINUTE_MS);
  expect(said).toEqual(["waiting: db is stopping on n1\n"]);
  expect(await ended).toMatch(/^timed out after 31.*: db is stopping on n1; /);
});

test("progress starts the limit anew, and another reason does not", async () => {
  let tell: WaitsFor = () => expect.unreachable();
  let outcome: string | undefined;
  void patiently({ hint: () => "look" }, new AbortController().signal, (signal, waitsFor) => {
    tell = waitsFor;
    return forever(signal);
  }).catch((error: Error) => (outcome = error.message));
  for (const reason of ["a", undefined, "b", "c"]) {
    expect(outcome).toBeUndefined();
    tell(reason);
    await vi.advanceTimersByTimeAsync(20 * MINUTE_MS);
  }
  expect(outcome).toMatch(/: c; look$/);
});

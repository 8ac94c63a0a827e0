/** Browses as many people at once would. It is a thread of its own, so that it does not delay what else is measured. */

import { setPriority } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";

import type { OverviewPage } from "../../proto/gen/godwit/v1/api.ts";
import { UiClient } from "../../services/web/testing/ui-client.ts";

// Real browsers have processors of their own.
setPriority(19);

const { page: address, tokens } = workerData as { page: string; tokens: string[] };
/** Between the rounds the clients stay connected and ask nothing, as hidden tabs do. */
const pages: UiClient[] = [];
const ARRIVE_WITHIN_MS = 5_000;

/** Each client looks at its own part of the cluster, as often as the page does. */
async function browse(number: number, token: string, untilMs: number, times: number[]): Promise<void> {
  await delay((number * ARRIVE_WITHIN_MS) / tokens.length);
  const page = (pages[number] ??= await UiClient.open(`ws://${address}/calls`, token));
  const view = number % 10 === 0 ? { search: `app${number}-` } : { skip: 24 * (number % 5) };
  let last = { version: "", pauseMs: 0 };
  const repeat = async (call: string, everyMs: number): Promise<void> => {
    while (performance.now() < untilMs) {
      const beganMs = performance.now();
      const request = call === "overview" ? { ...view, knownVersion: last.version } : {};
      const { error, message } = await page.call(call, request);
      if (error !== undefined) throw new Error(`${call}: ${error.message}`);
      times.push(performance.now() - beganMs);
      if (call === "overview") last = message as OverviewPage;
      const waitMs = (everyMs + last.pauseMs) * (0.75 + Math.random() / 2);
      await delay(Math.max(0, Math.min(waitMs, untilMs - performance.now() + 1)));
    }
  };
  await Promise.all([
    repeat("overview", 1_000),
    repeat("whoAmI", 15_000),
    number % 2 === 0 && repeat("history", 5_000),
  ]);
}

// Each message gives the length of a round, and is answered with the time that each read took.
parentPort?.on("message", (roundMs: number) => {
  const [untilMs, times]: [number, number[]] = [performance.now() + roundMs, []];
  void Promise.all(tokens.map((token, number) => browse(number, token, untilMs, times))).then(() =>
    parentPort?.postMessage(times),
  );
});

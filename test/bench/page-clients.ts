/** Browses as many people at once would. It is a thread of its own, so that it does not delay what else is measured. */

import { setPriority } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";

import type { OverviewPage } from "../../proto/gen/godwit/v1/api.ts";
import { PageClient } from "../../services/web/testing/page-client.ts";

// Real browsers have processors of their own.
setPriority(19);

const { page: address, tokens } = workerData as { page: string; tokens: string[] };
/** All log in within the first second. Between the rounds they stay connected and ask nothing, as hidden tabs do. */
const pages: PageClient[] = [];

/** Each client looks at its own part of the cluster, as often as the page does. */
async function browse(number: number, token: string, untilMs: number, times: number[]): Promise<void> {
  await delay(number * 10);
  const page = (pages[number] ??= await PageClient.open(`ws://${address}/calls`, token));
  const view = number % 10 === 0 ? { search: `app${number}-` } : { skip: 24 * (number % 5) };
  let knownVersion = "";
  for (let second = number; performance.now() < untilMs; second += 1) {
    const calls = [
      "overview",
      ...(second % 15 === 0 ? ["whoAmI"] : []),
      ...(second % 5 === 0 && number % 2 === 0 ? ["history"] : []),
    ];
    for (const call of calls) {
      const beganMs = performance.now();
      const { error, message } = await page.call(call, call === "overview" ? { ...view, knownVersion } : {});
      if (error !== undefined) throw new Error(`${call}: ${error.message}`);
      times.push(performance.now() - beganMs);
      if (call === "overview") knownVersion = (message as OverviewPage).version;
    }
    await delay(750 + Math.random() * 500);
  }
}

// Each message gives the length of a round, and is answered with the time that each read took.
parentPort?.on("message", (roundMs: number) => {
  const [untilMs, times]: [number, number[]] = [performance.now() + roundMs, []];
  void Promise.all(tokens.map((token, number) => browse(number, token, untilMs, times))).then(() =>
    parentPort?.postMessage(times),
  );
});

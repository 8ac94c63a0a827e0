/** Browses as many people at once would. It is a thread of its own, so that it does not delay what else is measured. */

import { setPriority } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";

import { PageClient } from "../../services/web/testing/page-client.ts";

// Real browsers have processors of their own.
setPriority(19);

const { page: address, tokens } = workerData as { page: string; tokens: string[] };

/** Each client looks at its own part of the cluster, as often as the page does. */
async function browse(number: number, token: string, untilMs: number, times: number[]): Promise<void> {
  await delay(number * 10);
  using page = await PageClient.open(`ws://${address}/calls`, token);
  const view = number % 10 === 0 ? { search: `app${number}-` } : { skip: 24 * (number % 5) };
  for (let second = 0; performance.now() < untilMs; second += 1) {
    const calls = [
      "overview",
      ...(second % 2 === 0 ? ["whoAmI"] : []),
      ...(second % 5 === 0 && number % 2 === 0 ? ["history"] : []),
    ];
    for (const call of calls) {
      const beganMs = performance.now();
      const { error } = await page.call(call, call === "overview" ? view : {});
      if (error !== undefined) throw new Error(`${call}: ${error.message}`);
      times.push(performance.now() - beganMs);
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

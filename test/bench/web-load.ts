/**
 * Asks the PHP script of the Debian server for one number after the other, and ends at the first wrong answer. Each line on
 * standard input is answered with a sample of the requests since the last one.
 *
 * Run as: web-load.ts ADDRESS
 */

import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";

import { RequestSample } from "./requests.ts";

const sample = new RequestSample();
createInterface({ input: process.stdin })
  .on("line", () => process.stdout.write(`${JSON.stringify(sample.take())}\n`))
  .on("close", () => process.exit());
for (let number = 0; ; number += 1) {
  const sentAt = performance.now();
  const answer = await fetch(`http://${process.argv[2] ?? ""}/echo.php?n=${number}`);
  assert.equal(await answer.text(), `${number}\n`);
  sample.add(performance.now() - sentAt);
  await delay(5);
}

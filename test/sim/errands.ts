/** Freezes containers for errands now and then, as commits do, in a tenth of the seeds. */

import type { Node } from "../../agent/supervisor/node/node.ts";
import { context } from "./context.ts";
import { sleep } from "./replaced/timers.ts";

/** Errands end after this many, so that the cluster can come to rest. */
const ERRANDS = 10;

export async function askForErrands(node: Node): Promise<void> {
  const { count, random } = context();
  if (!random.fork("errands").chance(0.1)) return;
  for (let asked = 0; asked < ERRANDS; asked += 1) {
    await sleep(random.between(100, 10_000));
    const container = [...node.containers].find(() => random.chance(0.5));
    await container
      ?.runErrand(async ({ freeze, signal }) => {
        await sleep(random.between(1, 500), signal);
        await freeze();
        await sleep(random.between(1, 200), signal);
      }, new AbortController().signal)
      .then(
        () => count("errand done"),
        () => count("errand refused"),
      );
  }
}

/** Scripts run the verbs for containers most often, so these are also bundled; see bundled.ts. This is the bundle's entry. */

import { runVerb } from "./parse.ts";
import { addChangeVerbs } from "./program-changes.ts";
import { addContainerVerbs } from "./program-containers.ts";
import { runAndExit } from "./run-and-exit.ts";

export const CONTAINER_VERBS = { Containers: [addContainerVerbs, addChangeVerbs] };

export const main = (argv: readonly string[]): Promise<void> =>
  runAndExit(() => runVerb(CONTAINER_VERBS, argv));

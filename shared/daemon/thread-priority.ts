/** Lets a worker thread give way to the main thread. */

import { getPriority, setPriority } from "node:os";

const NICER_BY = 5;
const NICEST = 19;

/** On Linux this concerns only the calling thread. */
export const lowerThreadPriority = (): void => setPriority(Math.min(getPriority() + NICER_BY, NICEST));

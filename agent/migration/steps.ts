/**
 * Names the steps of a move in their order. source/copy.ts and target/{target,restore}.ts take them, `migrations --trace` shows
 * them, and the fault matrix kills the agent after each. The numbers are those of the eight steps in
 * docs/live-migration.md.
 */

/** The trace begins with these waits of the source. They change nothing, so the fault matrix has no rows for them. */
type Wait = "wait for the target to prepare" | "make the forecast" | "connect, and wait for the turn to copy";

export const SOURCE_STEPS = [
  "prepare the copy", // step 3: the container runs
  "copy files and volumes",
  "copy memory",
  "catch up",
  "wait for the turn to freeze",
  "settle",
  "let CRIU set itself up, and hold off new connections",
  "freeze", // step 4: it is frozen
  "take the crowd aside",
  "begin the work beside the dump",
  "CRIU seizes the processes",
  "save the sockets' settings, and unplug",
  "CRIU dumps",
  "freeze again",
  "finish private memory",
  "finish shared memory",
  "finish volumes",
  "finish files",
  "finish output",
  "finish sockets",
  "finish processes",
  "correct and send the dump",
  "read all memory and files for the verification",
  "wait for the target to have everything",
] as const;

export const TARGET_STEPS = [
  "prepare the place", // step 2
  "receive", // step 3 and 4
  "list the pages, record the arrival, and mount", // step 5
  "check the dump",
  "verify the files",
  "restore translated connections, and wait for the pager",
  "CRIU restores",
  "put all memory in place for the verification",
  "make the crowd",
  "verify the memory",
  "apply the settings of processes and sockets",
  "wait for the files to reach the disk",
  "wait for the switch in the log", // step 6
  "CRIU resumes", // step 7
] as const;

/** A sleep takes the source's steps between these two; see agent/sleep/save.ts. */
export const SLEEP_STEPS = ["sync the files while it runs", "sync the saved memory and the files"] as const;

/** A wake takes these, and then the target's steps that follow "receive"; see agent/sleep/wake.ts. */
export const WAKE_STEPS = [
  "make the place, unless it is prepared",
  "record the wake",
  "start CRIU",
  "read the dump and the tmpfs mounts",
] as const;

/** This follows "CRIU restores" in the wake of a container with much anonymous shared memory. */
export const SHARING_STEP = "leave shared memory to the pager";

/** The trace shows these apart from the steps that have waited for them. */
export type RoundTrips =
  | "half a round trip to the target"
  | "a round trip to the leader"
  | `round trips to the source for pages: ${number}`;

export type Step =
  | (typeof SOURCE_STEPS | typeof TARGET_STEPS | typeof SLEEP_STEPS | typeof WAKE_STEPS)[number]
  | typeof SHARING_STEP
  | Wait;

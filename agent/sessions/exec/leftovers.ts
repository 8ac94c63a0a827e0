/** Ends the execs that an agent left behind when it was killed. */

import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";

import type { Logger } from "pino";

import { attemptAll } from "../../../shared/attempt-all.ts";
import { sendSignal } from "../../../shared/programs/send-signal.ts";
import { LEADER_FILE, PROCESS_FILE, readText, removeExecFolder } from "./runc-exec.ts";
import {
  childrenOf,
  describeLeader,
  killUnixSession,
  processesWithArgument,
  type SessionLeader,
} from "./unix-session.ts";

/** Names of exec folders. Other folders in the scratch directory are left alone. */
const SESSION_FOLDER = /^[0-9a-f]{16}$/;

/** Ends the execs of an agent that was killed: nobody reads their output any more, and they would hinder a move. */
export async function endLeftovers(scratchDir: string, logger: Logger): Promise<void> {
  await mkdir(scratchDir, { recursive: true, mode: 0o700 });
  const end = async (name: string): Promise<void> => {
    const folder = join(scratchDir, name);
    // The folder's name is random, so a process that has it in its arguments is the runc of this exec.
    const runcs = await processesWithArgument(join(folder, PROCESS_FILE));
    const noted = await readLeader(folder);
    for (const leader of noted === undefined ? await leadersBelow(runcs) : [noted]) {
      if (await killUnixSession(leader)) continue;
      logger.warn(
        { pid: leader.pid },
        "an exec session from before the agent's restart still runs after SIGKILL; it ends when its container is thawed",
      );
    }
    for (const pid of runcs) sendSignal(pid, "SIGKILL");
    await removeExecFolder(folder);
    logger.info({ session: name }, "ended an exec session from before the agent's restart");
  };
  const names = (await readdir(scratchDir)).filter((name) => SESSION_FOLDER.test(name));
  await attemptAll(names.map((name) => () => end(name)));
}

async function readLeader(folder: string): Promise<SessionLeader | undefined> {
  const text = await readText(join(folder, LEADER_FILE));
  return text === "" ? undefined : (JSON.parse(text) as SessionLeader);
}

/**
 * Finds the first process of an exec whose agent was killed before it recorded that process. runc may not
 * even have written the pid yet, so this looks for a child of runc. runc is stopped first, so that it starts
 * nothing after the search.
 */
async function leadersBelow(runcs: readonly number[]): Promise<SessionLeader[]> {
  for (const pid of runcs) sendSignal(pid, "SIGSTOP");
  const leaders = await Promise.all((await childrenOf(runcs)).map(describeLeader));
  return leaders.filter((leader) => leader !== undefined);
}

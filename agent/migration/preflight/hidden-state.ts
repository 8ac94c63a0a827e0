/** Finds state of threads that /proc does not show and CRIU would silently lose. This needs BPF. */

import type { Blocker } from "../../../proto/gen/godwit/v1/spec.ts";
import { innerId, readText } from "../../../shared/linux/proc.ts";
import { Listing } from "../../native/listing.ts";
import { blocker } from "./unsupported.ts";

/** Short-lived programs have these states too, so a move waits for them to pass. */
export interface Obstacle {
  /** Identifies the obstacle, and stays the same while it lasts unchanged. */
  readonly key: string;
  readonly blocker: Blocker;
}

export function obstacle(pid: number, kind: string, what: string, advice: string, detail = ""): Obstacle {
  const who = `process ${innerId(pid, pid)} (${readText(`/proc/${pid}/comm`).trim()})`;
  return { key: `${pid} ${what} ${detail}`, blocker: blocker(kind, `${who} ${what}`, advice, detail !== "") };
}

/** Each row has the path of a task_struct field that is normally 0, a kind of blocker, and the explanation. */
const UNKEPT = [
  ["mm.context.ldt|", "segments", "has segment descriptors of its own (modify_ldt)"],
  ["core_cookie|", "core-scheduling", "keeps others off its cores (PR_SCHED_CORE)"],
  [
    "syscall_dispatch.selector|",
    "dispatch",
    "intercepts its own system calls (PR_SET_SYSCALL_USER_DISPATCH)",
  ],
  ["thread.shstk.base|", "shadow-stack", "has a shadow stack"],
] as const;
const LANDLOCK = ["", "landlock", "has confined itself with Landlock"] as const;
/** The security modules share one block of each thread's credentials. */
const SECURITY = Array.from({ length: 12 }, (_, word) => `cred.security:list_head.next@${8 * word}|`);
const PATHS = ["pid", ...UNKEPT.map(([path]) => path), ...SECURITY];
const THREADS = new Listing("threads", PATHS);
let landlockAt: number | undefined;

export function hiddenState(pid: number): Obstacle | undefined {
  if (!THREADS.isAvailable) return undefined;
  landlockAt ??= THREADS.findLandlock();
  const words = THREADS.words(pid);
  for (const [word, [, kind, what]] of [...UNKEPT.entries(), [landlockAt - 1, LANDLOCK] as const])
    for (let at = 1 + word; word >= 0 && at < words.length; at += PATHS.length)
      if (words[at] !== 0n)
        return obstacle(
          pid,
          kind,
          what,
          "no other host can be given that; move it cold, or when that process has ended",
        );
  return undefined;
}

const EVENTS = new Listing("files", ["fd", "private_data:eventfd_ctx.flags"]);

/** Returns the descriptors that have EFD_SEMAPHORE if they are eventfds. /proc shows that only from Linux 6.5 on. */
export function semaphoresOf(pid: number): Set<number> {
  const words = EVENTS.words(pid);
  const found = new Set<number>();
  for (let at = 0; at < words.length; at += 2) if ((words[at + 1] ?? 0n) & 1n) found.add(Number(words[at]));
  return found;
}

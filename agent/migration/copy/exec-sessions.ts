/** Ends the exec sessions of a container that is about to be frozen or stopped. */

import type { OutgoingMove } from "./copy-job.ts";

/** Sessions get this long to end by themselves. */
const GRACE_MS = 2_000;

/** Ends all sessions, and accepts no new ones until the result is disposed. */
export async function endExecSessions({
  farewell,
  host,
  order,
  runtime,
}: Pick<OutgoingMove, "farewell" | "host" | "order" | "runtime">): Promise<Disposable> {
  const exec = host.exec();
  using blocked = new DisposableStack();
  // `quiesce` blocks new sessions even if it fails, so they must be unblocked in that case, too.
  blocked.defer(() => exec.unblock(runtime.id));
  await exec.quiesce(runtime.id, GRACE_MS, farewell ?? `the container is moving to ${order.peerNode}`);
  return blocked.move();
}

/** Tells which connections a copy has to wait for, because they can neither be carried along nor stay behind. */

import type { NetworkPlug } from "../../runtime/network/plug.ts";

export interface Uncarried {
  count(): number;
  /** Says why the copy is refused if some are left. */
  readonly refusal: string;
}

/**
 * @param whyNone the reason why no connection without a process can be carried, if there is one
 * @param takesArriving whether the restoring host can make connections that are not accepted yet
 */
export function uncarriedOf(
  plug: Pick<NetworkPlug, "handshakes" | "unfinishedConnections" | "waitingConnections">,
  whyNone: string | undefined,
  takesArriving: boolean,
): Uncarried | undefined {
  if (whyNone !== undefined)
    return {
      count: () => plug.unfinishedConnections(),
      refusal: `some of its connections are not accepted yet, or closed with bytes still to send, and cannot be carried along because ${whyNone}; try again`,
    };
  if (takesArriving) return undefined;
  return {
    count: () => plug.handshakes() + plug.waitingConnections(),
    refusal:
      "some of its connections are not accepted yet, and Linux before 6.10 cannot restore those; try again",
  };
}

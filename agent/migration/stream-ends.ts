/** Names, keys and rate of the streams that a migration opens. */

import type { MigrationOrder } from "../../proto/gen/godwit/v1/agent.ts";
import { followingPagesStream, heldPagesStream, wantedPagesStream } from "../../proto/contract/subjects.ts";
import type { MigrationHost } from "./migration-host.ts";
import type { StreamEnds } from "../stream/handshake.ts";
import type { LinkedSender } from "../stream/sender.ts";

/** Silence after which a stream is given up. The leader aborts a migration without progress sooner than this. */
export const STREAM_IDLE_MS = 300_000;

/** This host's end of a migration's stream, and the peer's name and key as the order gives them. */
export function streamEnds(host: MigrationHost, role: StreamEnds["role"], order: MigrationOrder): StreamEnds {
  return {
    role,
    migration: order.id,
    node: host.config.node,
    identity: host.identity,
    peerNode: order.peerNode,
    peerKey: order.peerKey,
    peerAddress: order.peerAddress,
  };
}

/** Returns the figure that says whether a move's stream used a direct connection. */
export const figuresOfWay = ({ way }: Pick<LinkedSender, "way">): { direct?: boolean } =>
  way === "nats" ? {} : { direct: way === "direct" };

/** The ends of the stream that lists the target's held pages. Here the target sends, so the roles are swapped. */
export function offerEnds(host: MigrationHost, role: "source" | "target", order: MigrationOrder): StreamEnds {
  const ends = streamEnds(host, role === "source" ? "target" : "source", order);
  return { ...ends, migration: heldPagesStream(order.id) };
}

/** Silence after which a post-copy session is given up and a new one is opened. */
export const SESSION_IDLE_MS = 10_000;

/**
 * The two streams of a post-copy session: one brings pages to the target, the other brings the target's
 * requests to the source. In the second one the target sends, so the roles are swapped.
 */
export function sessionEnds(
  host: MigrationHost,
  role: StreamEnds["role"],
  order: MigrationOrder,
  session: number,
): { readonly pages: StreamEnds; readonly wanted: StreamEnds } {
  const ends = streamEnds(host, role, order);
  return {
    pages: { ...ends, migration: followingPagesStream(order.id, session) },
    wanted: {
      ...ends,
      role: role === "source" ? "target" : "source",
      migration: wantedPagesStream(order.id, session),
    },
  };
}

/** Cap on the rate of the compressed stream outside the blackout. 0 means no cap. */
export const bandwidthOf = ({
  order,
  host,
}: {
  readonly order: MigrationOrder;
  readonly host: MigrationHost;
}): number => order.bandwidthBytesPerSecond || (host.config.moveBytesPerSecond ?? 0);

/** Fetches a tar from an agent: what a container has written, as a layer for an image, or the files of a volume. */

import { randomBytes } from "node:crypto";
import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError, isErrorCode } from "../../../shared/error.ts";
import { layerSubject } from "../../../proto/contract/subjects.ts";
import { LayerAnswer, LayerQuestion } from "../../../proto/gen/godwit/v1/commit.ts";
import { askAgent } from "./agent-request.ts";

const LONGEST_ERROR = 1_000;
/** The keepalive interval. An agent closes a session after a minute without a request, and the reader may stall for longer. */
const REMIND_MS = 20_000;

/** Yields the agent's answers. Those without data say that it is still taking the snapshot. */
export async function* fetchLayer(
  connection: NatsConnection,
  node: string,
  subject: Partial<Pick<LayerQuestion, "containerId" | "path" | "snapshot" | "volumeId">>,
): AsyncGenerator<LayerAnswer, void, undefined> {
  const session = randomBytes(8).toString("hex");
  const ask = async (piece: number, close: boolean): Promise<LayerAnswer> => {
    const question = LayerQuestion.encode(
      LayerQuestion.fromPartial({ ...subject, session, piece, close }),
    ).finish();
    return LayerAnswer.decode(await askAgent(connection, layerSubject(node), node, question));
  };
  let piece = 0;
  // No keepalive is sent for the first piece, because a late request for it would begin another session.
  const reminder = setInterval(() => piece > 0 && void ask(piece, false).catch(() => undefined), REMIND_MS);
  try {
    for (;;) {
      const answer = await ask(piece, false);
      const { data, end, error, errorCode } = answer;
      if (error !== "")
        throw new GodwitError(
          isErrorCode(errorCode) ? errorCode : "unavailable",
          `cannot copy the ${subject.volumeId === undefined ? "container" : "volume"}'s files: ${error.slice(0, LONGEST_ERROR)}`,
        );
      if (end) return;
      if (data.length > 0) piece += 1;
      yield answer;
    }
  } finally {
    clearInterval(reminder);
    // An agent that does not get this closes the session by itself.
    ask(0, true).catch(() => undefined);
  }
}

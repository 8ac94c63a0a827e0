/** Asks an agent about one of its volumes, or has it change one. */

import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError, isErrorCode } from "../../../shared/error.ts";
import { LONGEST_WORDS, shorten } from "../../../shared/text/shorten.ts";
import { volumeSubject } from "../../../proto/contract/subjects.ts";
import { VolumeAnswer, VolumeQuestion } from "../../../proto/gen/godwit/v1/volume.ts";
import { askAgent } from "./agent-request.ts";

/** A question may reach the agent before the orders that it depends on. */
const ORDERS_WITHIN_MS = 3_000;
const AGAIN_MS = 100;
const LONGEST_ACTION_MS = 3_600_000;

/** Resolves when the agent has carried the action out. */
export async function askAboutVolume(
  connection: NatsConnection,
  node: string,
  { action, volumeId }: Omit<VolumeQuestion, "id">,
  patienceMs = LONGEST_ACTION_MS,
): Promise<VolumeAnswer> {
  const beganAt = performance.now();
  for (let id = newId(); performance.now() - beganAt < patienceMs;) {
    const question = VolumeQuestion.encode({ id, volumeId, action }).finish();
    const answer = VolumeAnswer.decode(await askAgent(connection, volumeSubject(node), node, question));
    const { error, errorCode, pending } = answer;
    if (pending) continue;
    if (error === "") return answer;
    if (errorCode !== "unavailable" || performance.now() - beganAt > ORDERS_WITHIN_MS)
      throw new GodwitError(
        isErrorCode(errorCode) ? errorCode : "unavailable",
        shorten(error, LONGEST_WORDS),
      );
    id = newId();
    await delay(AGAIN_MS);
  }
  throw new GodwitError("deadline", `the agent of ${node} is busy with the volume`);
}

const newId = (): string => randomBytes(8).toString("hex");

/** Has a container's agent send it a signal. */

import { setTimeout as delay } from "node:timers/promises";
import type { NatsConnection } from "@nats-io/transport-node";
import { signalSubject } from "../../../proto/contract/subjects.ts";
import { SignalAnswer, SignalQuestion } from "../../../proto/gen/godwit/v1/agent.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { askAgent } from "./agent-request.ts";
import { runningPlace } from "./whereabouts.ts";

/** A signal waits this long for a container that is starting, moving or frozen. */
const RUNNING_WITHIN_MS = 20_000;
const RETRY_MS = 100;

/** The request is repeated only if the agent says that it has sent nothing, so that no signal arrives twice. */
export async function sendSignal(
  scheduler: Scheduler,
  connection: NatsConnection,
  question: SignalQuestion,
  cancelled: AbortSignal,
): Promise<void> {
  const request = SignalQuestion.encode(question).finish();
  const giveUpAtMs = performance.now() + RUNNING_WITHIN_MS;
  for (;;) {
    const { node } = await runningPlace(scheduler, question.containerId, RUNNING_WITHIN_MS, cancelled);
    const { error, passing } = SignalAnswer.decode(
      await askAgent(connection, signalSubject(node), node, request),
    );
    if (error === "") return;
    if (!passing || performance.now() > giveUpAtMs)
      throw new GodwitError("refused", `the signal was not sent on ${node}: ${error}`);
    await delay(RETRY_MS, undefined, { signal: cancelled });
  }
}

/** Asks the agent of a container's node what it expects of a move. */

import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError, isErrorCode } from "../../../shared/error.ts";
import { forecastSubject } from "../../../proto/contract/subjects.ts";
import { ForecastReply, ForecastRequest } from "../../../proto/gen/godwit/v1/agent.ts";
import type { MigrationForecast } from "../../../proto/gen/godwit/v1/spec.ts";
import type { MovePlan } from "../../../scheduler/mod.ts";
import { askAgent } from "./agent-request.ts";

export interface ForecastAnswer {
  readonly forecast: MigrationForecast | undefined;
  /** Result of the rehearsal, if one was requested: whether CRIU can dump the container. */
  readonly rehearsal?: string;
  /** Explains why there is no forecast, or warns of what programs will notice. It may be empty. */
  readonly remark: string;
}

export const NO_FORECAST: ForecastAnswer = { forecast: undefined, remark: "" };

/**
 * Asks for a forecast. Throws when the agent refuses the move. When the agent cannot be asked, the answer has
 * only a remark, because the agent checks the budget again before it freezes the container.
 *
 * @param rehearse allows a freeze for a moment, to see whether CRIU can dump the container
 */
export async function askForecast(
  connection: NatsConnection,
  containerId: string,
  { from, verify = false, ...terms }: MovePlan & Pick<ForecastRequest, "brief" | "isDecided">,
  rehearse = false,
): Promise<ForecastAnswer> {
  const request = ForecastRequest.encode({ containerId, ...terms, rehearse, verify }).finish();
  try {
    const reply = ForecastReply.decode(await askAgent(connection, forecastSubject(from), from, request));
    if (reply.error !== "")
      throw new GodwitError(isErrorCode(reply.errorCode) ? reply.errorCode : "unavailable", reply.error);
    return { forecast: reply.forecast, remark: "", rehearsal: reply.rehearsal };
  } catch (error) {
    const failure = GodwitError.from(error, "unavailable");
    if (failure.code === "refused" || failure.code === "exhausted") throw failure;
    return { forecast: undefined, remark: `no forecast: ${failure.message}` };
  }
}

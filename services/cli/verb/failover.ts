/** `failover`: shows or sets whether containers of lost nodes are started elsewhere, and acknowledges losses. */

import { GodwitError } from "../../../shared/error.ts";
import { type OutputFormat, printJson } from "../output.ts";
import { say } from "../../local/say.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { connectApi } from "../../local/connect.ts";

export async function failover(
  enabled: boolean | undefined,
  options: {
    readonly api?: string;
    readonly ack?: true | string[];
    readonly lease?: number;
    readonly output: OutputFormat;
  },
): Promise<void> {
  const { ack } = options;
  if (ack !== undefined && enabled !== undefined)
    throw new GodwitError("invalid", "--ack changes no setting; leave out on or off");
  using api = await connectApi(options.api);
  if (ack !== undefined) {
    const { losses } = await api.call("acknowledgeLosses", { containers: ack === true ? [] : ack });
    if (options.output === "json") printJson({ losses });
    else for (const line of losses.length > 0 ? losses : ["there is no loss to acknowledge"]) say(line);
    return;
  }
  if (options.lease !== undefined)
    await api.call("setLease", { leaseMs: Math.min(options.lease, 2 ** 32 - 1) });
  if (enabled !== undefined) await api.call("setFailover", { enabled });
  const { failoverOff, leaseMs } = await api.call("status", {});
  if (options.output === "json") printJson({ failover: !failoverOff, leaseMs });
  else if (options.lease !== undefined && enabled === undefined)
    say(`a host is lost after ${formatDuration(options.lease)} of silence`);
  else
    say(
      failoverOff
        ? "failover is off: containers of lost nodes wait for their nodes, and a host that is cut off keeps its containers running"
        : "failover is on: containers of lost nodes continue elsewhere, and a host that is cut off from all others freezes its copies first",
    );
}

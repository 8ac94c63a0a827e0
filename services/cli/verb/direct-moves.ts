/** `direct-moves`: shows or sets whether the hosts of a move send to each other directly. */

import { printJson, type OutputFormat } from "../output.ts";
import { say } from "../../local/say.ts";
import { PORTS } from "../../../proto/contract/ports.ts";
import { connectApi } from "../../local/connect.ts";

export async function directMoves(
  enabled: boolean | undefined,
  options: { readonly api?: string; readonly output: OutputFormat },
): Promise<void> {
  using api = await connectApi(options.api);
  if (enabled !== undefined) await api.call("setDirectMoves", { enabled });
  const { directMoves: isOn = false } = await api.call("status", {});
  if (options.output === "json") printJson({ directMoves: isOn });
  else
    say(
      isOn
        ? `direct moves are on: hosts send to each other over TCP port ${PORTS.direct}, and through NATS where that fails`
        : "direct moves are off: all moves go through NATS",
    );
}

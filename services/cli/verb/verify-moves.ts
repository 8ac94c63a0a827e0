/** `verify-moves`: shows or sets whether the cluster verifies moves and checkpoints. */

import { printJson, type OutputFormat } from "../output.ts";
import { say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

export async function verifyMoves(
  enabled: boolean | undefined,
  options: { readonly api?: string; readonly output: OutputFormat },
): Promise<void> {
  using api = await connectApi(options.api);
  if (enabled !== undefined) await api.call("setVerifyMoves", { enabled });
  const { verifyMoves: isOn = false } = await api.call("status", {});
  if (options.output === "json") printJson({ verifyMoves: isOn });
  else
    say(
      isOn
        ? "verification is on: live moves and checkpoints are verified and pause for longer, except for containers with --no-verify-moves"
        : "verification is off: live moves and checkpoints are verified only for containers with --verify-moves, and by 'godwit move --verify'",
    );
}

/** Follows a call that reports how many bytes it has copied. */

import { GodwitError } from "../../shared/error.ts";
import type { ApiClient } from "../client/api-client.ts";
import { startProgress } from "../local/progress.ts";

/** Shows the progress, and returns the last message. */
export async function lastOf<T extends { readonly bytes: number }>(
  api: ApiClient,
  label: string,
  begin: (stub: ApiClient["stub"]) => AsyncIterable<T>,
): Promise<T> {
  await api.findLeader();
  using progress = await startProgress();
  let last: T | undefined;
  for await (last of begin(api.stub)) progress.update(last.bytes, 0, label);
  return required(last);
}

/** Returns the result that the last message of a call must have. */
export function required<T>(result: T | undefined): T {
  if (result === undefined) throw new GodwitError("unavailable", "the API ended the call early; try again");
  return result;
}

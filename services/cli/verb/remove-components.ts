/** Follows the removal of an application's components, for `apply --prune` and `down`. */

import { componentKey } from "../../../proto/contract/applications.ts";
import type { Removal, RemovalOptions } from "../../application/down.ts";
import { EXIT, ExitWith } from "../failure.ts";
import type { OutputFormat } from "../output.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";

export interface RemovingOptions {
  readonly output: OutputFormat;
  readonly detach: boolean;
  readonly timeoutMs: number;
}

/** @param command The command that finishes the removal. */
export async function removeComponents(
  { detach, output, timeoutMs }: RemovingOptions,
  command: string,
  work: (options: RemovalOptions) => Promise<Removal>,
): Promise<void> {
  const hint = (): string => `the containers continue to stop; '${command}' again removes the rest`;
  const late = AbortSignal.timeout(timeoutMs);
  const tell = output === "json" ? remark : say;
  const { left, notices } = await waitInterruptibly(hint, (interrupted) =>
    work({
      ...{ detach, signal: AbortSignal.any([interrupted, late]) },
      ...{ onStep: remark, onRemoved: (component) => tell(`${componentKey(component)} removed`) },
    }),
  ).catch((error: unknown) => {
    if (!late.aborted || error instanceof ExitWith) throw error;
    throw new ExitWith(EXIT.failed, `timed out after ${formatDuration(timeoutMs)}; ${hint()}`);
  });
  for (const notice of notices) remark(`notice: ${notice}`);
  const used = left.filter(({ state }) => state === "in-use");
  const going = left.filter(({ state }) => state !== "in-use");
  for (const component of going) tell(`${componentKey(component)}: removal requested`);
  if (used.length === 0) return;
  if (going.length === 0) throw new ExitWith(EXIT.refused, used.map(({ message }) => message).join("; "));
  remark(`notice: ${used.map(componentKey).join(", ")} cannot go yet: ${hint()}`);
}

/** `kept`: lists, restores and removes files of containers and volumes that were replaced or removed. */

import { GodwitError } from "../../../shared/error.ts";
import { printJson, printList, type OutputFormat } from "../output.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { keptColumns, keptRow } from "../shape/kept.ts";
import { remark, say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

/** Files that are in a snapshot have to be copied to become another volume. */
const LONGEST_RESTORE_MS = 6 * 3_600_000;

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}

export async function listKept(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { copies, keepSeconds, silent } = await api.call("listKept", {});
  await printList(options.output, copies, keptColumns(Date.now()), keptRow);
  for (const why of silent) remark(why);
  if (options.output === "json" || copies.length === 0) return;
  say(
    `Only files are kept, not memory. They are deleted after ${formatDuration(keepSeconds * 1_000)}, or earlier (the oldest first) when a disk is nearly full; those without a time stay for now.`,
  );
}

export async function restoreKept(id: string, options: Options & { readonly name: string }): Promise<void> {
  using api = await connectApi(options.api);
  const { container, node, notice, volume } = await api.call(
    "restoreKept",
    { id, name: options.name },
    LONGEST_RESTORE_MS,
  );
  if (notice !== undefined) remark(`notice: ${notice}`);
  if (options.output === "json") printJson({ container, node, ...(volume === "" ? {} : { volume }) });
  else if (volume === "") say(`${container} starts on ${node} with the kept files`);
  else {
    const user = container === "" ? "" : `, and ${container} starts there from its image`;
    say(`the volume ${volume} on ${node} has the kept files${user}; whatever they replace is kept in turn`);
  }
}

export async function removeKept(
  ids: readonly string[],
  options: { readonly api?: string; readonly now?: true },
): Promise<void> {
  using api = await connectApi(options.api);
  for (const id of ids) {
    const { hidden } = await api.call("removeKept", { id, now: options.now });
    say(`${id} removed`);
    // A leader of 0.4 hides the files of a volume, where later ones refuse.
    if (hidden === true)
      remark(
        `notice: the files of a volume stay on the disk until their time is up: 'godwit kept rm --now ${id}' deletes them`,
      );
  }
}

export async function keepFor(durationMs: number, options: { readonly api?: string }): Promise<void> {
  if (durationMs < 1_000) throw new GodwitError("invalid", "the duration must be at least 1s");
  using api = await connectApi(options.api);
  // Without `all`, a leader of 0.4 leaves out the copies that it has hidden.
  const { copies, keepSeconds } = await api.call("listKept", { all: true });
  const { seconds } = await api.call("setKeep", { seconds: Math.ceil(durationMs / 1_000) });
  say(`files left behind on hosts are now kept for ${formatDuration(seconds * 1_000)}`);
  const over = copies.flatMap(({ copy }) =>
    copy?.stays === false && copy.leftSeconds <= keepSeconds - seconds ? copy.id : [],
  );
  if (over.length > 0) say(`these are older than that, and are deleted now: ${over.join(", ")}`);
}

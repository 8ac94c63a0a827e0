/** `image prune`. */

import { GodwitError } from "../../../shared/error.ts";
import { snapshotOfImage } from "../../../proto/contract/snapshots.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

/** A committed image may be the only copy of its files, so nothing is removed without `yes`. */
export async function pruneImages(options: { readonly api?: string; readonly yes: boolean }): Promise<void> {
  using api = await connectApi(options.api);
  const { copies, silent } = await api.call("listKept", {});
  for (const { name, state } of (await api.call("listNodes", {})).nodes)
    if (state === "lost") silent.push(`${name} is lost`);
  if (silent.length > 0)
    throw new GodwitError("unavailable", `cannot tell which images kept files need: ${silent.join("; ")}`);
  const needed = new Set(copies.map(({ copy }) => copy?.spec?.imageDigest));
  const { images } = await api.call("listImages", {});
  const unused = images.filter(
    ({ digest, name, usedBy, usedByServices }) =>
      usedBy + usedByServices === 0 && !needed.has(digest) && snapshotOfImage(name) === undefined,
  );
  for (const { name, sizeBytes } of unused) {
    const { notice } = options.yes ? await api.call("removeImage", { name }) : {};
    if (notice !== undefined) remark(`notice: ${notice}`);
    say(`${name} ${options.yes ? "removed" : "is unused"} (${formatBytes(sizeBytes)})`);
  }
  if (unused.length === 0) say("no image is unused");
  else if (!options.yes) remark("nothing was removed; add --yes to remove these");
}

/** `what-if`: shows what the sudden loss of hosts would cost. */

import type { Fate } from "../../../proto/gen/godwit/v1/failover.ts";
import { type Column, type OutputFormat, printJson, table } from "../output.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { textOrNull } from "../../text/words.ts";
import { connectApi } from "../../local/connect.ts";

const comesBack = ({ afterMs }: Fate): boolean => afterMs > 0;

const COLUMNS: readonly Column<Fate>[] = [
  { title: "CONTAINER", cell: ({ container }) => container },
  { title: "NODE", cell: ({ from }) => from },
  { title: "WAY", cell: (fate) => (comesBack(fate) ? `from its ${fate.way}` : fate.way) },
  { title: "TO", cell: ({ to }) => to || "-" },
  { title: "AFTER", cell: (fate) => (comesBack(fate) ? formatDuration(fate.afterMs) : "-"), right: true },
  {
    title: "LOSES",
    cell: ({ lostMs, way }) =>
      lostMs === undefined ? (way === "image" ? "its files" : "-") : formatDuration(lostMs),
  },
  { title: "REASON", cell: ({ reason }) => reason },
];

const LEGEND = `
LOSES counts writes to the disk; only a checkpoint keeps memory.
A container that waits stays down until its host is back. Without that host, its files there are lost unless a backup has them.
`;

const documentOf = (fate: Fate): object => ({
  container: fate.container,
  node: fate.from,
  way: fate.way,
  to: textOrNull(fate.to),
  afterMs: fate.afterMs || null,
  lostMs: fate.lostMs ?? null,
  reason: textOrNull(fate.reason),
  remedy: textOrNull(fate.remedy),
});

export async function whatIf(
  asked: string[],
  options: { readonly api?: string; readonly output: OutputFormat },
): Promise<void> {
  using api = await connectApi(options.api);
  const { fates, nodes, notices } = await api.call("whatIf", { nodes: asked });
  if (options.output === "json") return printJson({ nodes, containers: fates.map(documentOf), notices });
  if (fates.length === 0) return say(`there is no container on ${nodes.join(", ")}`);
  process.stdout.write(await table(fates, COLUMNS, false));
  process.stdout.write(LEGEND);
  const remedies = new Set(fates.flatMap(({ remedy }) => remedy || []));
  if (remedies.size > 0) process.stdout.write("\nTo protect those that wait:\n");
  for (const remedy of remedies) say(`  ${remedy}`);
  for (const notice of notices) remark(`notice: ${notice}`);
}

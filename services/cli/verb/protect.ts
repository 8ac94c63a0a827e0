/** `protect`: shows or sets the replicas and backups that volumes get by default. */

import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { Protection } from "../../../proto/gen/godwit/v1/failover.ts";
import { type Column, type OutputFormat, printList } from "../output.ts";
import { failoverNotice } from "../../text/failover.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { summedUp } from "../../text/warnings.ts";
import { remark, say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

interface ProtectOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly copies?: number;
  /** In milliseconds. */
  readonly backupEvery?: number;
  readonly reset?: boolean;
}

const COLUMNS: readonly Column<Protection>[] = [
  { title: "PROJECT", cell: ({ project }) => project || "(all)" },
  { title: "COPIES", cell: ({ copies }) => String(copies ?? "-") },
  {
    title: "BACKUPS",
    cell: ({ backupEverySeconds: seconds }) =>
      seconds === undefined ? "-" : seconds === 0 ? "never" : `every ${formatDuration(seconds * 1_000)}`,
  },
];

export async function protect(
  project: string,
  { api: address, backupEvery, copies, output, reset }: ProtectOptions,
): Promise<void> {
  using api = await connectApi(address);
  const backupEverySeconds = backupEvery && Math.min(Math.ceil(backupEvery / 1_000), 2 ** 32 - 1);
  const { list } = await ((copies ?? backupEvery ?? reset) === undefined
    ? api.call("listProtections", {})
    : api.call("setProtection", { protection: { project, copies, backupEverySeconds } }));
  if (list.length === 0 && output !== "json")
    return say("volumes get no replica and no backups unless they ask for them");
  await printList(output, list, COLUMNS, (one) => ({
    project: one.project || null,
    copies: one.copies ?? null,
    backupEverySeconds: one.backupEverySeconds ?? null,
  }));
  if (project !== "" && !(await api.call("listProjects", {})).projects.some(({ name }) => name === project))
    remark(`notice: there is no project ${project} yet`);
  if (copies === 1) remark("notice: volumes keep their replicas; 'godwit volume copies NAME 1' drops one");
  if (copies !== 2) return;
  const notices = (await api.call("listServices", {})).services.flatMap(({ spec }) =>
    spec && ["", projectOfSpec(spec.template)].includes(project) ? (failoverNotice(spec) ?? []) : [],
  );
  for (const notice of summedUp(notices)) remark(`notice: ${notice}`);
}

/** Verbs that show what exists: `status`, `node ls`, `image ls` and `migrations`. */

import type { ClusterStatus, MigrationInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { expiriesOf } from "../../../shared/net/certificate-expiry.ts";
import { expiryText, HOW_TO_RENEW, WARN_BEFORE_MS } from "../../../shared/net/expiry-words.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { isUnreachable } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { printFields, printJson, printList, type OutputFormat } from "../output.ts";
import { isWell, statusDocument, statusFields } from "../shape/cluster.ts";
import { imageColumns, imageRow } from "../shape/image.ts";
import { migrationColumns, migrationDetail, migrationFields } from "../shape/migration.ts";
import { NODE_COLUMNS, nodeRow } from "../shape/node.ts";
import { connectApi } from "../../local/connect.ts";

interface ListOptions {
  readonly api?: string;
  readonly output: OutputFormat;
}

export async function status(options: ListOptions & { readonly check: boolean }): Promise<void> {
  using api = await connectApi(options.api);
  const answer = await clusterStatus(api);
  for (const [file, atMs] of Object.entries(expiriesOf({ certFile: api.certFile })))
    if (atMs < Date.now() + WARN_BEFORE_MS)
      answer.warnings.push(`your certificate ${file} ${expiryText(atMs, Date.now())}: ${HOW_TO_RENEW}`);
  if (options.output === "json") printJson(statusDocument(answer));
  else await printFields(statusFields(answer));
  if (options.check && !isWell(answer)) throw new ExitWith(EXIT.unwell);
}

/** Time to look for the leader before all schedulers are asked for what they know. */
const LEADER_MS = 6_000;

export async function clusterStatus(api: ApiClient): Promise<ClusterStatus> {
  try {
    return await api.call("status", {}, LEADER_MS);
  } catch (error) {
    if (!isUnreachable(error)) throw error;
    const answers = await api.callEach("status", { local: true });
    const [best] = answers.toSorted((a, b) => b.logSequence - a.logSequence);
    if (best === undefined) throw error;
    const doubt = `no leader answers; this is what ${best.answeredBy === undefined ? "a standby scheduler" : `scheduler ${best.answeredBy}`} knows`;
    return { ...best, warnings: [doubt, ...best.warnings] };
  }
}

export async function nodes(options: ListOptions): Promise<void> {
  using api = await connectApi(options.api);
  const answer = await api.call("listNodes", {});
  await printList(options.output, answer.nodes, NODE_COLUMNS, nodeRow);
}

export async function images(options: ListOptions): Promise<void> {
  using api = await connectApi(options.api);
  const answer = await api.call("listImages", {});
  await printList(options.output, answer.images, imageColumns(Date.now()), imageRow);
}

/** Shows one migration in full when an id is given, otherwise a list. */
export async function migrations(
  id: string | undefined,
  options: ListOptions & {
    readonly container?: string;
    readonly limit: number;
    readonly trace?: boolean;
    readonly whole?: boolean;
  },
): Promise<void> {
  using api = await connectApi(options.api);
  const request = { id: id ?? "", container: options.container ?? "", limit: options.limit };
  const answer = await api.call("listMigrations", request);
  const [only] = answer.migrations;
  if (options.trace === true && only !== undefined)
    return await printTrace(only, options.output, options.whole);
  if (id !== undefined && only !== undefined && options.output !== "wide")
    if (options.output === "json") printJson(migrationDetail(only));
    else await printFields(migrationFields(only, Date.now()));
  else await printList(options.output, answer.migrations, migrationColumns(Date.now()), migrationDetail);
}

async function printTrace(info: MigrationInfo, format: OutputFormat, isWhole = false): Promise<void> {
  if (info.trace === undefined)
    throw new ExitWith(
      EXIT.failed,
      `${info.id} has no trace: only a finished live move between up-to-date hosts has one`,
    );
  const { stepsOf, tracePage, wholeStepsOf } = await import("../shape/trace.ts");
  const [steps, whole] = [stepsOf(info, info.trace), wholeStepsOf(info, info.trace)];
  if (format === "json") return printJson(isWhole ? whole : steps);
  if (!process.stdout.isTTY) return void process.stdout.write(tracePage(info, info.trace));
  const print = (list: typeof steps): Promise<void> =>
    printFields(list.map(({ ms, name, node }) => [node, `${ms.toFixed(1).padStart(7)} ms  ${name}`]));
  await print(steps);
  if (whole.length === 0) return;
  process.stdout.write("\nThe whole move:\n");
  await print(whole);
}

/** `audit`: prints the audit trail, or checks an exported copy of it. */

import { open } from "node:fs/promises";
import { hostname } from "node:os";

import { BulkReader } from "../../../proto/bulk-reader.ts";
import { joinedGaps } from "../../../proto/contract/audit-trail.ts";
import {
  type AuditGap,
  AuditPage,
  type AuditRecord,
  type AuditRequest,
} from "../../../proto/gen/godwit/v1/access.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { AuditExport } from "../audit-export.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { type AuditFormat, auditLine, CSV_HEADER, gapText } from "../shape/audit.ts";
import { type PrintedPage, printedPage } from "../shape/audit-page.ts";
import { write } from "./stream.ts";
import { connectApi } from "../../local/connect.ts";

interface Options extends Pick<AuditRequest, "about" | "call" | "follow" | "result" | "who"> {
  readonly api?: string;
  readonly output: AuditFormat;
  readonly since: number;
  readonly after: number;
}

type Entry = AuditRecord | AuditGap;

const firstOf = (entry: Entry): number => ("reason" in entry ? entry.first : entry.number);
const lastOf = (entry: Entry): number => ("reason" in entry ? entry.last : entry.number);

/**
 * Yields records and gaps in their order, many at a time. It continues where it was if the API goes away.
 * @param quickly gets each encoded page first; what it returns is yielded instead of the page's entries
 */
async function* entriesOf<Page extends PrintedPage = never>(
  api: ApiClient,
  wish: AuditRequest,
  signal: AbortSignal,
  quickly?: (page: Buffer) => Page | undefined,
): AsyncGenerator<Entry[] | Page> {
  const request = { ...wish, pages: true };
  /** A gap at the end of a page may go on in the next. */
  let held: Entry[] = [];
  for await (const { page = Buffer.alloc(0) } of followStream(() => api.stub.audit({ ...request }), signal)) {
    const printed = held.length > 0 ? undefined : quickly?.(page);
    if (printed !== undefined) {
      request.afterNumber = Math.max(request.afterNumber, printed.lastNumber);
      yield printed;
      continue;
    }
    const { endsAt, gaps, records } = AuditPage.decode(new BulkReader(page));
    if (endsAt !== undefined)
      remark(
        `godwit: the trail ends with record ${endsAt}; if the cluster was restored, it uses later numbers again`,
      );
    const fresh = gaps.length === 0 ? records : [...records, ...gaps].sort((a, b) => firstOf(a) - firstOf(b));
    request.afterNumber = Math.max(request.afterNumber, ...fresh.slice(-1).map(lastOf));
    const [[before], [next]] = [held, fresh];
    const both =
      before && next && "reason" in before && "reason" in next ? joinedGaps(before, next) : undefined;
    const entries = both === undefined ? [...held, ...fresh] : fresh.with(0, both);
    held = !wish.follow && "reason" in (entries.at(-1) ?? {}) ? entries.splice(-1) : [];
    yield entries;
  }
  yield held;
}

export async function audit({ after, api: address, output, since, ...options }: Options): Promise<void> {
  const { about, call, follow, result, who } = options;
  using api = await connectApi(address);
  await api.findLeader();
  const host = hostname();
  const lineOf = (entry: Entry): string => {
    if (!("reason" in entry))
      // Exports leave out calls that are still running, because each record's hash covers its result.
      return entry.number === 0 && output !== "table" ? "" : `${auditLine(output, entry, host)}\n`;
    if (output === "table") return `-- ${gapText(entry)}\n`;
    // Programs expect a record in each line, so gaps go to standard error. Expiry of the oldest records is not reported.
    if (entry.first > 1 || entry.reason !== "age") remark(`godwit: ${gapText(entry)}`);
    return "";
  };
  const quickly = (page: Buffer): PrintedPage | undefined =>
    output === "table" || output === "json" ? printedPage(output, page) : undefined;
  if (output === "csv") say(CSV_HEADER);
  const request = { about, afterNumber: after, call, follow, result, sinceMs: since, who };
  await waitInterruptibly(
    () => "",
    async (signal) => {
      for await (const part of entriesOf(api, request, signal, quickly))
        await write(process.stdout, Array.isArray(part) ? part.map(lineOf).join("") : part.text);
    },
  );
}

export async function verify(path: string, options: Pick<Options, "api">): Promise<void> {
  const check = (fault: string | undefined): void => {
    if (fault !== undefined) throw new ExitWith(EXIT.failed, `${path}: ${fault}`);
  };
  const exported = new AuditExport();
  await using file = await open(path);
  for await (const line of file.readLines()) check(exported.addLine(line));
  check(exported.first === 0 ? "it has no records" : undefined);

  // Anybody can compute a new chain. Only the cluster's hashes show that this is the real one.
  using api = await connectApi(options.api);
  await api.findLeader();
  const request = { afterNumber: exported.first - 1, follow: false, sinceMs: 0 };
  await waitInterruptibly(
    () => "",
    async (signal) => {
      for await (const entries of entriesOf(api, request, signal))
        for (const own of entries) {
          if (firstOf(own) === 0) return;
          check(exported.compare(own));
          if (lastOf(own) > exported.last) return;
        }
    },
  );
  check(exported.remainingFault());
  say(exported.verdict());
}

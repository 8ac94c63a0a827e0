/** `audit`: prints the audit trail, or checks an exported copy of it. */

import { open } from "node:fs/promises";
import { hostname } from "node:os";

import { chainFault } from "../../../proto/contract/audit-chain.ts";
import type { AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import { messagesOf } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { remark, say } from "../say.ts";
import { connectApi, waitInterruptibly } from "../session.ts";
import { type AuditFormat, auditLine, CSV_HEADER, recordOfLine } from "../shape/audit.ts";
import { write } from "./stream.ts";

interface Options {
  readonly api?: string;
  readonly output: AuditFormat;
  readonly follow: boolean;
  readonly since: number;
  readonly after: number;
}

export async function audit({ after, follow, output, since: sinceMs, ...options }: Options): Promise<void> {
  using api = await connectApi(options.api);
  await api.findLeader();
  let afterNumber = after;
  if (output === "csv") say(CSV_HEADER);
  await waitInterruptibly(
    () => "",
    async (signal) => {
      for await (const record of followStream(
        () => api.stub.audit({ afterNumber, follow, sinceMs }),
        signal,
      )) {
        // Exports are chains, in which a call has no place before it has ended.
        if (record.number === 0 && output !== "table") continue;
        if (afterNumber > 0 && sinceMs === 0 && record.number > afterNumber + 1)
          remark(`godwit: the cluster no longer has the records ${afterNumber + 1} to ${record.number - 1}`);
        afterNumber = Math.max(afterNumber, record.number);
        await write(process.stdout, `${auditLine(output, record, hostname())}\n`);
      }
    },
  );
}

export async function verify(path: string, options: Pick<Options, "api">): Promise<void> {
  const broken = (why: string): ExitWith => new ExitWith(EXIT.failed, `${path}: ${why}`);
  let [first, last]: (AuditRecord | undefined)[] = [];
  await using file = await open(path);
  for await (const line of file.readLines()) {
    if (line.trim() === "") continue;
    let record: AuditRecord;
    try {
      record = recordOfLine(line);
    } catch {
      throw broken(`the line after record ${last?.number ?? 0} is not a record from 'godwit audit -o json'`);
    }
    const fault = chainFault(record, last);
    if (fault !== undefined) throw broken(fault);
    [first, last] = [first ?? record, record];
  }
  if (first === undefined || last === undefined) throw broken("it has no records");

  // Anybody can compute a new chain. Only the cluster's hash shows that this is the real one.
  using api = await connectApi(options.api);
  await api.findLeader();
  const call = api.stub.audit({ afterNumber: last.number - 1, follow: false, sinceMs: 0 });
  for await (const own of messagesOf<AuditRecord>(call)) {
    if (own.number > last.number + 1)
      throw broken(
        `the chain is whole, but the cluster no longer has record ${last.number} to compare it with`,
      );
    if ((own.number === last.number ? own.hash : own.previousHash) !== last.hash) break;
    return say(`the records ${first.number} to ${last.number} are complete, and are the cluster's`);
  }
  throw broken("the chain is whole, but it is not this cluster's");
}

/** Checks an exported audit trail: first its own chain, then against the cluster's records. Pure. */

import { chainFault } from "../../proto/contract/audit-chain.ts";
import type { AuditGap, AuditRecord } from "../../proto/gen/godwit/v1/access.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import { recordOfLine } from "./shape/audit.ts";

/** Consecutive records of the export. The hash of one of them vouches for all that come before it in the run. */
interface Run {
  readonly first: number;
  readonly hashes: string[];
  /** The cluster has confirmed the records up to this number. */
  confirmed: number;
}

const lastOf = ({ first, hashes }: Run): number => first + hashes.length - 1;
const FOREIGN = "the chain is whole, but it is not this cluster's";

/** Each method that finds a fault returns it as a text. */
export class AuditExport {
  readonly #runs: Run[] = [];
  #newest: AuditRecord | undefined;
  /** The first run that the cluster's records have not passed yet. */
  #at = 0;
  /** The highest number that the cluster has shown as a record or in a gap. */
  #known = 0;

  /** 0 means that there are no records. */
  get first(): number {
    return this.#runs[0]?.first ?? 0;
  }
  get last(): number {
    return this.#newest?.number ?? 0;
  }

  addLine(line: string): string | undefined {
    if (line.trim() === "") return undefined;
    const record = orUndefined(() => recordOfLine(line));
    if (record === undefined)
      return `the line after record ${this.last} is not a record from 'godwit audit -o json'`;
    // Only the cluster knows whether a jump is due to retention.
    const isJump = this.#newest === undefined || record.number > this.last + 1;
    const fault = chainFault(record, isJump ? undefined : this.#newest);
    if (isJump) this.#runs.push({ first: record.number, hashes: [], confirmed: 0 });
    this.#runs.at(-1)?.hashes.push(record.hash);
    this.#newest = record;
    return fault;
  }

  /** Call this with the cluster's records and gaps in their order, from the export's first number on. */
  compare(own: AuditRecord | AuditGap): string | undefined {
    if ("reason" in own) {
      this.#known = own.last;
      const { first, last, reason } = own;
      const isMissing =
        reason === "lost" &&
        this.#runs.some((run, at) => at > 0 && run.first > first && lastOf(this.#runs[at - 1] ?? run) < last);
      return isMissing
        ? `it lacks some of the records ${first} to ${last}, which the cluster has lost, and not by retention`
        : undefined;
    }
    this.#known = own.number;
    const fault = this.#confirm(own.number - 1, own.previousHash) ?? this.#confirm(own.number, own.hash);
    const [before, run] = [this.#runs[this.#at - 1], this.#runs[this.#at]];
    if (fault !== undefined || before === undefined || run === undefined || own.number >= run.first)
      return fault;
    return `record ${run.first} comes after record ${lastOf(before)}, but the cluster has record ${own.number}: it was left out`;
  }

  #confirm(number: number, hash: string): string | undefined {
    let run = this.#runs[this.#at];
    while (run !== undefined && lastOf(run) < number) run = this.#runs[(this.#at += 1)];
    if (run === undefined || number < run.first) return undefined;
    run.confirmed = number;
    return run.hashes[number - run.first] === hash ? undefined : FOREIGN;
  }

  /** Call this after the comparison. */
  remainingFault(): string | undefined {
    if (this.#known < this.last) return FOREIGN;
    const at = this.#runs.findLastIndex((run) => run.confirmed < lastOf(run));
    const [run, next] = [this.#runs[at], this.#runs[at + 1]];
    if (run === undefined) return undefined;
    const rest = next === undefined ? "" : `; the records from ${next.first} on are the cluster's`;
    return `the chain is whole, but the cluster no longer has record ${lastOf(run)} to compare it with${rest}`;
  }

  /** Describes an export without a fault. */
  verdict(): string {
    const { first, last } = this;
    const dropped = this.#runs.reduce((rest, { hashes }) => rest - hashes.length, last - first + 1);
    return dropped === 0
      ? `the records ${first} to ${last} are complete, and are the cluster's`
      : `the records ${first} to ${last} are the cluster's, and complete but for ${dropped} that its retention has dropped`;
  }
}

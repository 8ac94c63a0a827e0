/** Describes what a check of `doctor` is given, what it finds, and how that is printed. Pure. */

export interface Finding {
  readonly check: string;
  /** With "failed", Godwit does not work here. */
  readonly result: "ok" | "warning" | "failed";
  readonly found: string;
  /** Empty if nothing needs to be done. */
  readonly cure: string;
}
export type Verdict = Omit<Finding, "check">;

/** Describes this machine's place in its cluster, as far as that is known. */
export interface Surroundings {
  readonly address?: string | undefined;
  readonly controlAddress?: string | undefined;
  /** True if this machine is known not to be a control machine. */
  readonly isOnlyHost?: boolean;
  /** Returns the time on the control machine. */
  readonly controlTimeMs?: (() => Promise<number>) | undefined;
}

export const ok = (found: string): Verdict => ({ result: "ok", found, cure: "" });
export const warning = (found: string, cure: string): Verdict => ({ result: "warning", found, cure });
export const failed = (found: string, cure: string): Verdict => ({ result: "failed", found, cure });

export const lineOf = ({ check, cure, found, result }: Finding): string =>
  `${result.padEnd(8)} ${check.padEnd(13)} ${found}${cure === "" ? "" : `\n${" ".repeat(23)}${cure}`}`;

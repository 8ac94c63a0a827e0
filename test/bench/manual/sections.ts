/** Says which benchmarks have a table in the manual, and writes their results into its text. Pure. */

import { partOf, withPart } from "../../reference/markdown.ts";

/**
 * Each section has the words after `npm run bench --`, and shows the first table that they print. Where there is no
 * time for all rows of a benchmark, those in which Godwit does worst must stay.
 */
export const SECTIONS = {
  moves: "migration --sizes 0,512 --rates 10 --modes auto --rounds 9 --baseline-rounds 3",
  whole: "whole --times 3 --trace",
  routes: "routes",
  databases: "databases --moves 3 --only 'SQL, 1 GB.*volume$|each transaction'",
  crowds: "crowds --moves 3 --only '1 MB|threads|inside|all at work|Debian'",
  failover: "failover --rounds 1",
  sleep: "sleep --rounds 3 --sizes 0 --postgres 1024",
  networks: "networks --rounds 3 --moves 0",
  balance: "balance --scenarios join",
  scheduler: "scheduler --nodes 250",
};
export type Section = keyof typeof SECTIONS;
export const NAMES = Object.keys(SECTIONS) as Section[];

export const PATHS = { readme: "README.md", page: "docs/performance.md" };
export type Texts = Readonly<Record<keyof typeof PATHS, string>>;
const placeOf = (section: Section): keyof Texts => (section === "moves" ? "readme" : "page");

export interface Result {
  readonly table: string;
  readonly hasFailed: boolean;
  /** It describes the run, and differs between any two runs. */
  readonly stamp: string;
}

const FAILED = "**The benchmark failed, so rows may be missing.**";

/** Replaces a section's table, and the sentence that says whether all tables are from one run. */
export function renewed(before: Texts, section: Section, { hasFailed, stamp, table }: Result): Texts {
  const caption = `<sub>\`npm run bench -- ${SECTIONS[section]}\`; ${stamp}</sub>`;
  const part = [table, hasFailed && FAILED, caption].filter(Boolean).join("\n\n");
  const texts = { ...before, [placeOf(section)]: withPart(before[placeOf(section)], section, part) };
  const others = NAMES.filter((name) => {
    const written = partOf(texts[placeOf(name)], name);
    return !written.includes(stamp) || written.includes(FAILED);
  });
  const verdict =
    others.length === 0
      ? `All tables are from one ${stamp}.`
      : `**The tables are not from one complete run.** The latest run did not complete: ${others.join(", ")}.`;
  return { ...texts, page: withPart(texts.page, "run", verdict) };
}

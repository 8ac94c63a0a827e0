/** Compares what a script has shown on Godwit with Docker's recorded answers. */

import { hash } from "node:crypto";
import { readFileSync } from "node:fs";

import { DIFFERENCES } from "./differences.ts";
import type { Facts, Step } from "./script.ts";

export const ANSWERS = new URL("answers.jsonl", import.meta.url);

export interface Answer {
  readonly name: string;
  readonly version: string;
  readonly digest: string;
  readonly seen: readonly Facts[];
}

export const digestOf = (steps: readonly Step[]): string =>
  hash("sha256", JSON.stringify(steps)).slice(0, 12);

export function readAnswers(): Map<string, Answer> {
  const lines = readFileSync(ANSWERS, "utf8").split("\n").filter(Boolean);
  return new Map(lines.map((line) => JSON.parse(line) as Answer).map((one) => [one.name, one]));
}

/** Returns a line for each fact that only one side has, unless the list of differences explains it. */
export function unexplained(name: string, steps: readonly Step[], seen: readonly Facts[]): string[] {
  const answer = readAnswers().get(name);
  if (answer?.digest !== digestOf(steps)) return ["Docker's answer to this script is not recorded"];
  return steps.flatMap((step, at) => {
    const [docker, godwit] = [new Set(answer.seen[at]), new Set(seen[at])];
    const lines = [
      ...Array.from(docker.difference(godwit), (fact) => `Docker: ${fact}`),
      ...Array.from(godwit.difference(docker), (fact) => `Godwit: ${fact}`),
    ];
    const situation = { name, step, steps: steps.slice(0, at + 1) };
    const allowed = DIFFERENCES.flatMap(({ allows }) => allows?.(situation) || []);
    return lines
      .filter((line) => !allowed.some((one) => one.test(line)))
      .map((line) => `step ${at + 1}, ${line}`);
  });
}

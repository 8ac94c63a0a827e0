/** Makes the pages about what a move does to a program's state. */

import { type Change, CORRECTIONS, SHORTCUT_TABLE } from "../../agent/criu/changes.ts";
import { EXCEPTIONS } from "../../agent/migration/verify/state/exceptions.ts";
import { DENIED_CALLS } from "../../agent/runtime/container/confinement.ts";
import { KNOWN_CRIU } from "../../proto/contract/criu-release.ts";
import { ROWS, UNAVAILABLE, wordsOf } from "../churn/state/system-calls.ts";
import { table } from "./markdown.ts";

const names = (text?: string): string =>
  wordsOf(text)
    .map((word) => `\`${word}\``)
    .join(" ");

export const changesPage = (): string[] => [
  "# What changes in a move",
  "The same changes in a sleep and in a restored checkpoint. `--verify` compares all else that the kernel shows of each task, mapping and descriptor.",
  ...[...Map.groupBy(EXCEPTIONS, ({ topic }) => topic)].flatMap(([topic, all]) => [
    `## ${topic}`,
    all.map(({ words }) => `- ${words}`).join("\n"),
  ]),
];

export const systemCallsPage = (): string[] => [
  "# System calls",
  "What a move does with the state that a call leaves behind. What is kept is tested by these kinds of the [random programs](../../test/churn/README.md). Calls that only ask are left out.",
  table(
    ["state", "calls", "kept", "[refused](../what-moves.md#what-cannot-move)", "[changed](what-changes.md)"],
    ROWS.map(({ calls, changed = [], kept, refused = {}, state }) => [
      state,
      names(calls),
      wordsOf(kept).join(", "),
      Object.values(refused).join("; "),
      changed.join("; "),
    ]),
  ),
  `By default, these are unavailable in a container: ${names([...DENIED_CALLS, UNAVAILABLE].join(" "))}.`,
];

const rowsOf = (changes: Record<string, Change>, more: (change: Change) => string[] = () => []): string[][] =>
  Object.entries(changes).map(([name, change]) => [
    names(name),
    names(change.intercepts),
    change.answers,
    ...more(change),
  ]);

export const criuPage = (): string[] => [
  "# Corrections and shortcuts",
  `Each is known for CRIU ${KNOWN_CRIU.join(", ")}. [Godwit and CRIU](../criu.md) explains how they work.`,
  "## Corrections",
  "The test of each is the self-test, which must fail without it (`agent/migration/self-test`).",
  table(
    ["name", "intercepts", "without it", "proof in each run"],
    rowsOf(CORRECTIONS, ({ proof = "" }) => [proof]),
  ),
  "## Shortcuts",
  "`withoutShortcuts` in `agent.json` turns them off. `test/programs/shortcuts.test.ts` verifies moves without each.",
  table(["name", "intercepts", "without it"], rowsOf(SHORTCUT_TABLE)),
];

/** Makes the page that says what each operation does in each condition of a container. */

import { CONDITIONS, OPERATIONS } from "../../scheduler/state/conditions.ts";
import { table } from "./markdown.ts";

export const conditionsPage = (): string[] => [
  "# States of a container",
  "Several of these may hold at once. The first that refuses an operation gives the reason, and those that are not listed make no difference.",
  ...OPERATIONS.flatMap((operation) => [
    `## ${operation}`,
    table(
      ["if the container", "the operation"],
      Object.entries(CONDITIONS).flatMap(([condition, { [operation]: cell }]) => {
        const words = "refusal" in cell ? `is refused: \`NAME ${cell.refusal}\`` : cell.effect;
        return words === "" ? [] : [[condition, words]];
      }),
    ),
  ]),
];

import { DIFFERENCES } from "../compose/differences.ts";
import { table } from "./markdown.ts";

export const composePage = (): string[] => [
  "# Differences from Docker Compose",
  "The same [scripts](../testing.md#longer-runs) run on both, and may differ only in these ways. [Keys that Godwit cannot keep](../compose.md#what-cannot-be-kept) are errors.",
  table(
    ["Docker", "Godwit"],
    DIFFERENCES.map(({ docker, godwit }) => [docker, godwit]),
  ),
];

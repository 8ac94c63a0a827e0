/** Finds folders that lie side by side and import each other. */

import { dirname } from "node:path";

type Import = readonly [from: string, to: string];

/** Returns the sibling folders that an import crosses between; undefined if one of the files lies in their parent. */
function crossing([from, to]: Import): Import | undefined {
  const [a, b] = [dirname(from).split("/"), dirname(to).split("/")];
  const at = a.findIndex((name, index) => name !== b[index]);
  if (at < 0 || at === b.length) return undefined;
  return [a.slice(0, at + 1).join("/"), b.slice(0, at + 1).join("/")];
}

/** Describes each such pair by the imports of the direction that has fewer. */
export function circlesAmong(imports: readonly Import[]): string[] {
  const byCrossing = Map.groupBy(imports, (one) => crossing(one)?.join(" and ") ?? "");
  byCrossing.delete("");
  return [...byCrossing].flatMap(([pair, forth]) => {
    const other = pair.split(" and ").reverse().join(" and ");
    const back = byCrossing.get(other) ?? [];
    if (forth.length > back.length || (forth.length === back.length && pair > other)) return [];
    return [`${pair} import each other:`, ...forth.map(([from, to]) => `  ${from} → ${to}`)].join("\n");
  });
}

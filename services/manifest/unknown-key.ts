/** Says what somebody may have meant by a key that the reader does not know. Pure. */

import { formatList } from "../../shared/text/suggest.ts";
import { keyNamesOf } from "../../proto/settings/table.ts";
import { LIMITS } from "../../proto/settings/declared/limits.ts";
import { SETTINGS } from "../../proto/settings/all.ts";

/** Maps keys that people often write at too high a level to the parent key under which they belong. */
const INSIDE = new Map([
  ...keyNamesOf(SETTINGS).map((name) => [name, "container"] as const),
  ...keyNamesOf(LIMITS).map((name) => [name, "limits"] as const),
  ...Object.entries({ batch: "update", monitor: "update", onFailure: "update", order: "update" }),
  ["maxUnavailable", "disruption"],
]);

/** Compose and Kubernetes have other words for these keys. They are in lower case and without underscores here. */
const OTHER_WORDS = new Map(
  Object.entries({
    healthcheck: "health",
    livenessprobe: "health",
    readinessprobe: "health",
    test: "command",
    entrypoint: "command",
    environment: "env",
    ports: "publish",
    dependson: "after",
    workingdir: "workdir",
    resources: "limits",
    memlimit: "memory",
    stopgraceperiod: "stopGrace",
    content: "text",
    cron: "schedule",
  }),
);

/** Returns the parent keys that `key` needs in a mapping with the `known` keys; undefined if it belongs nowhere below. */
function wayTo(key: string, known: readonly string[]): string[] | undefined {
  if (known.includes(key)) return [];
  const outer = INSIDE.get(key);
  const way = outer === undefined ? undefined : wayTo(outer, known);
  return way && [...way, outer ?? ""];
}

export function unknownKey(key: string, known: readonly string[]): string {
  const head = `unknown key ${JSON.stringify(key)}`;
  const meant = OTHER_WORDS.get(key.toLowerCase().replaceAll(/[-_]/g, "")) ?? key;
  const way = wayTo(meant, known);
  if (way !== undefined) {
    const under = `belongs under "${way.join(".")}"`;
    if (meant === key) return `${head}: it ${under}`;
    return `${head}: Godwit calls it "${meant}"${way.length === 0 ? "" : `, and it ${under}`}`;
  }
  if (meant === "after" && known.includes("image"))
    return `${head}: ${meant === key ? "it" : '"after" does that, and'} belongs beside "container"`;
  const { nearest, all } = formatList(key, known);
  return `${head}: ${nearest === undefined ? `valid keys are ${all}` : `did you mean ${JSON.stringify(nearest)}?`}`;
}

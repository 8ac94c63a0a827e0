/** npm run test:long -- swarm [FLAG…]. README.md explains the flags. Exits with 1 if a client has noticed a freeze. */

import { parseArgs } from "node:util";

import { parseCount, parseDurationMs } from "../../shared/text/quantity.ts";
import { Random } from "../soak/random.ts";
import { chosen, FLAGS, optionsOf, report } from "./command.ts";
import { type FreezeName, FREEZES } from "./freezes.ts";
import { DEFAULTS, runSwarm } from "./run.ts";

const { values } = parseArgs({
  options: {
    ...FLAGS,
    ways: { type: "string" },
    kinds: { type: "string" },
    freezes: { type: "string" },
    moves: { type: "string", default: "100" },
    sleeps: { type: "string", default: "20" },
    others: { type: "string", default: "20" },
    rate: { type: "string", default: String(DEFAULTS.perSecond) },
    control: { type: "string", default: `${DEFAULTS.controlMs}ms` },
    "only-control": { type: "boolean", default: false },
  },
});
const options = optionsOf(values);
const ways = chosen("ways", values.ways, DEFAULTS.ways);
const wanted = chosen("freezes", values.freezes, [...(Object.keys(FREEZES) as FreezeName[]), "sleep-after"]);

/** Returns that many of the wanted freezes among these, each in turn. */
function inTurn(flag: "moves" | "sleeps" | "others", names: readonly FreezeName[]): FreezeName[] {
  const own = names.filter((name) => wanted.includes(name) && (name !== "proxy" || ways.includes("route")));
  const length = values["only-control"] ? 0 : parseCount(values[flag], `number of ${flag}`);
  return Array.from({ length }, (_, at) => own[at % own.length] ?? []).flat();
}

const random = new Random(options.seed);
const freezes = [
  ...inTurn("moves", ["precopy", "postcopy", "stop-and-copy", "verified", "drain", "group"]),
  ...inTurn("sleeps", ["sleep"]),
  ...inTurn("others", ["aborted", "checkpoint", "rehearsal", "proxy"]),
]
  .map((name) => ({ name, place: random.below(2 ** 30) }))
  .sort((a, b) => a.place - b.place)
  .map(({ name }) => name);

const outcome = await runSwarm({
  ...options,
  ways,
  kinds: chosen("kinds", values.kinds, DEFAULTS.kinds),
  perSecond: parseCount(values.rate, "rate", 1),
  freezes,
  controlMs: parseDurationMs(values.control),
  drowsy: wanted.includes("sleep-after") ? (values["only-control"] ? "control" : "yes") : "no",
});
report(outcome, values);

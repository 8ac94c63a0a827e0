/** Flags of `balance` and `stats`. */

import type { Command } from "commander";
import { GodwitError, malformed } from "../../shared/error.ts";
import { BalancePolicy, type BalanceSettings } from "../../proto/gen/godwit/v1/spec.ts";
import type { OutputFormat } from "./output.ts";
import { parseCount, parseDurationMs } from "../../shared/text/quantity.ts";
import { apiOption, detachOption, outputOption } from "./shared-flags.ts";
import type { BalanceAction } from "./verb/balance.ts";

const ACTIONS: readonly BalanceAction[] = ["status", "plan", "run", "set"];
const POLICIES: { readonly [word: string]: BalancePolicy } = {
  off: BalancePolicy.OFF,
  recommend: BalancePolicy.RECOMMEND,
  auto: BalancePolicy.AUTO,
};
const NONE = "none";

interface BalanceFlags {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly detach: boolean;
  readonly policy?: BalancePolicy;
  readonly threshold?: number;
  readonly round?: number;
  readonly hold?: number;
  readonly smoothing?: number;
  readonly settle?: number;
  readonly coolDown?: number;
  readonly parallel?: number;
  readonly parallelPerNode?: number;
  readonly blackoutBudget?: number;
  readonly expectedStay?: number;
  readonly gainOverCost?: number;
  readonly misses?: number;
  readonly window?: string[];
  readonly freezeUntil?: number;
  readonly savePower?: boolean;
  readonly spareHosts?: number;
  readonly lowFor?: number;
  readonly packTo?: number;
  readonly wakeAt?: number;
}

const parsePolicy = (text: string): BalancePolicy => {
  const policy = Object.hasOwn(POLICIES, text) ? POLICIES[text] : undefined;
  if (policy === undefined) throw malformed("balancing policy", text, "off, recommend or auto");
  return policy;
};

/** Parses points out of 100: "15" and "15%" both give 0.15. */
const parseShare =
  (what: string) =>
  (text: string): number => {
    const match = /^([0-9]+(?:\.[0-9]+)?)%?$/.exec(text.trim());
    if (match === null) throw malformed(what, text, "a percentage such as 15");
    return Number(match[1]) / 100;
  };
export const parsePoints = parseShare("threshold");
const parseLoad = parseShare("load");

const parseFactor = (text: string): number => {
  if (!/^[0-9]+(\.[0-9]+)?$/.test(text.trim())) throw malformed("factor", text, "a number such as 2 or 1.5");
  return Number(text);
};

const parseAction = (text: string): BalanceAction => {
  const action = ACTIONS.find((known) => known === text);
  if (action === undefined) throw malformed("action", text, "status, plan, run or set");
  return action;
};

/** Parses a time, a duration from now, or "none", which gives 0. Returns milliseconds since 1970. */
export const parseUntilMs = (text: string, nowMs: number): number => {
  if (text === NONE) return 0;
  if (/^[0-9]{4}-[0-9]{2}-[0-9]{2}/.test(text)) {
    // A time without a zone is UTC, like all times in the balancer's settings.
    const ms = Date.parse(
      /([zZ]|[+-][0-9]{2}:?[0-9]{2})$/.test(text) || !text.includes("T") ? text : `${text}Z`,
    );
    if (Number.isNaN(ms))
      throw malformed("time", text, "2026-01-31T12:00:00Z, a duration from now such as 2h, or none");
    return ms;
  }
  return nowMs + parseDurationMs(text);
};

const addWindow = (text: string, before: readonly string[]): string[] => [...before, text];

export function addBalanceVerbs(program: Command): void {
  const count = (what: string, least: number) => (text: string) => parseCount(text, what, least);
  program
    .command("balance")
    .description("show how evenly the nodes are loaded, and move containers to even it out")
    .argument(
      "[action]",
      "status (default), plan (show the next moves), run (make them now) or set (only change settings)",
      parseAction,
      "status",
    )
    .option(
      "--policy <policy>",
      "off, recommend (only suggest moves; the default) or auto (make them)",
      parsePolicy,
    )
    .option(
      "--threshold <points>",
      "a node is overloaded when its load is this far above the mean (default 15%)",
      parsePoints,
    )
    .option("--round <duration>", "how often loads are compared (default 5s)", parseDurationMs)
    .option(
      "--hold <rounds>",
      "act only when a node was overloaded for this many rounds in a row (default 5)",
      count("number of rounds", 1),
    )
    .option(
      "--smoothing <duration>",
      "half-life of the moving average of loads (default 10s)",
      parseDurationMs,
    )
    .option(
      "--settle <duration>",
      "wait this long after a move before measuring its gain (default 10s)",
      parseDurationMs,
    )
    .option(
      "--cool-down <duration>",
      "leave a container where it is for this long after a move (default 10m)",
      parseDurationMs,
    )
    .option(
      "--parallel <number>",
      "largest number of moves at the same time (default 4)",
      count("number of moves", 1),
    )
    .option(
      "--parallel-per-node <number>",
      "largest number of moves at the same time from or to one node (default 1)",
      count("number of moves", 1),
    )
    .option(
      "--blackout-budget <duration>",
      "longest pause that a move may cause (default 1s); 0s: no limit",
      parseDurationMs,
    )
    .option(
      "--expected-stay <duration>",
      "how long a container is expected to stay on its new node (default 10m); a longer stay justifies costlier moves",
      parseDurationMs,
    )
    .option(
      "--gain-over-cost <factor>",
      "move only what gains this many times its cost (default 2)",
      parseFactor,
    )
    .option(
      "--misses <number>",
      "pause balancing after this many wrong predictions in a row (default 10); 0: never",
      count("number of misses", 0),
    )
    .option(
      "--window <times>",
      'balance only at these times (UTC), such as "Mon-Fri 22:00-06:00"; can be repeated; none (default): at any time',
      addWindow,
      [],
    )
    .option(
      "--freeze-until <time>",
      "move nothing until this time, or for this long, such as 2h; none: lift the freeze",
      (text: string) => parseUntilMs(text, Date.now()),
    )
    .option(
      "--save-power",
      "empty hosts and switch them off while the load is low; only with the policy auto (default: off)",
    )
    .option("--no-save-power", "stop saving power, and switch all hosts on")
    .option(
      "--spare-hosts <number>",
      "keep room for the loss of this many hosts (default 1)",
      count("number of hosts", 0),
    )
    .option(
      "--low-for <duration>",
      "empty a host only when the load has been low for this long (default 15m)",
      parseDurationMs,
    )
    .option(
      "--pack-to <load>",
      "empty a host only if the load of the others stays below this (default 60%)",
      parseLoad,
    )
    .option("--wake-at <load>", "switch a host on when the load is above this (default 80%)", parseLoad)
    .addOption(detachOption())
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (action: BalanceAction, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<BalanceFlags>();
      const settings = settingsOf(flags);
      if (action === "set" && Object.keys(settings).length === 0)
        throw new GodwitError(
          "invalid",
          "nothing to set; give an option such as --policy auto, or see 'godwit balance --help'",
        );
      const { balance } = await import("./verb/balance.ts");
      await balance(action, { ...flags, settings });
    });
  program
    .command("stats")
    .description("show the resource use of containers and nodes; on a terminal it is refreshed, like top")
    .argument("[name]", "show only this container and its node", "")
    .option("--once", "print once and exit, also on a terminal", false)
    .option("--interval <duration>", "time between refreshes (default 2s)", parseDurationMs, 2_000)
    .addOption(outputOption())
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      const flags = self.optsWithGlobals<{
        api?: string;
        output: OutputFormat;
        once: boolean;
        interval: number;
      }>();
      const { stats } = await import("./verb/stats.ts");
      await stats(name, { ...flags, intervalMs: Math.max(200, flags.interval) });
    });
}

export function settingsOf(flags: BalanceFlags): Partial<BalanceSettings> {
  const { window = [] } = flags;
  if (window.length > 1 && window.includes(NONE))
    throw new GodwitError("invalid", "--window none removes all windows and cannot be combined with others");
  const given: { [K in keyof BalanceSettings]?: BalanceSettings[K] | undefined } = {
    policy: flags.policy,
    threshold: flags.threshold,
    roundMs: flags.round,
    holdRounds: flags.hold,
    smoothingMs: flags.smoothing,
    settleMs: flags.settle,
    coolDownMs: flags.coolDown,
    parallel: flags.parallel,
    parallelPerNode: flags.parallelPerNode,
    blackoutBudgetMs: flags.blackoutBudget,
    expectedStayMs: flags.expectedStay,
    gainOverCost: flags.gainOverCost,
    misses: flags.misses,
    windows: window.length === 0 ? undefined : window.filter((text) => text !== NONE),
    freezeUntilMs: flags.freezeUntil,
    savePower: flags.savePower,
    spareHosts: flags.spareHosts,
    lowForMs: flags.lowFor,
    packTo: flags.packTo,
    wakeAt: flags.wakeAt,
  };
  return Object.fromEntries(
    Object.entries(given).filter(([, value]) => value !== undefined),
  ) as Partial<BalanceSettings>;
}

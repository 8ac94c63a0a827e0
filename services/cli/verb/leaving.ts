/** `node leaving` and `drain-on-shutdown`. */

import { existsSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { noticeFault } from "../../../proto/contract/leaving.ts";
import type { LeavingItem, LeavingStatus } from "../../../proto/gen/godwit/v1/leaving.ts";
import { GodwitError } from "../../../shared/error.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { type OutputFormat, printJson, table } from "../output.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { LEAVING_COLUMNS, leavingDocument, leavingSummary } from "../shape/leaving.ts";
import { connectApi } from "../../local/connect.ts";

const LOOK_MS = 500;

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}

export interface LeavingOptions extends Common {
  /** In milliseconds. */
  readonly in?: number;
  readonly dryRun: boolean;
  readonly cancel: boolean;
  readonly detach: boolean;
  readonly agentConfig?: string;
}

/** An operator asks the API about any node. A host asks its agent, and only about itself. */
interface Line extends Disposable {
  announce(inMs: number, dryRun: boolean): Promise<LeavingStatus>;
  status(): Promise<LeavingStatus>;
  cancel(): Promise<LeavingStatus>;
}

async function lineToApi(node: string, address: string | undefined): Promise<Line> {
  const api = await connectApi(address);
  return {
    announce: (inMs, dryRun) => api.call("announceLeaving", { node, inMs, dryRun }),
    status: () => api.call("inspectLeaving", { node }),
    cancel: () => api.call("cancelLeaving", { node }),
    [Symbol.dispose]: () => api[Symbol.dispose](),
  };
}

async function lineToAgent(config: string | undefined): Promise<Line> {
  const { askOwnHost, AGENT_CONFIG } = await import("../../machine/own-host.ts");
  const path = config ?? AGENT_CONFIG;
  if (!existsSync(path))
    throw new GodwitError(
      "invalid",
      `this machine is no host, because it has no ${path}: name the node that is leaving`,
    );
  const ask = askOwnHost(path);
  return {
    announce: (inMs, dryRun) => ask({ $case: "announce", value: { node: "", inMs, dryRun } }),
    status: () => ask({ $case: "status", value: true }),
    cancel: () => ask({ $case: "cancel", value: true }),
    [Symbol.dispose]: () => undefined,
  };
}

function checkFlags(node: string | undefined, options: LeavingOptions): void {
  const { agentConfig, cancel, detach, dryRun, in: inMs } = options;
  const fault =
    (node !== undefined &&
      agentConfig !== undefined &&
      "--agent-config is for this host, so give no node with it") ||
    (cancel && (inMs !== undefined || dryRun) && "--cancel goes with neither --in nor --dry-run") ||
    (inMs === undefined
      ? (dryRun || detach) && "say with --in when the host is switched off"
      : noticeFault(inMs));
  if (fault) throw new GodwitError("invalid", fault);
}

export async function leaving(node: string | undefined, options: LeavingOptions): Promise<void> {
  checkFlags(node, options);
  const { cancel, detach, dryRun, in: inMs, output } = options;
  using line = await (node === undefined ? lineToAgent(options.agentConfig) : lineToApi(node, options.api));
  const show = async ({ items, notices }: LeavingStatus, end = ""): Promise<void> => {
    if (output !== "json" && items.length > 0)
      process.stdout.write((await table(items, LEAVING_COLUMNS, output === "wide")) + end);
    for (const notice of notices) remark(`notice: ${notice}`);
  };
  const conclude = (status: LeavingStatus, plan: readonly LeavingItem[], words: string): void =>
    output === "json" ? printJson(leavingDocument(status, plan)) : say(words);
  if (inMs === undefined) {
    const status = await (cancel ? line.cancel() : line.status());
    await show(status);
    return conclude(
      status,
      [],
      cancel ? `${status.node} stays: its notice is cancelled` : stateWords(status),
    );
  }
  const plan = await line.announce(Math.ceil(inMs), dryRun);
  await show(plan, dryRun || detach ? "" : "\n");
  if (dryRun) return conclude(plan, plan.items, `${plan.node} has not been given notice`);
  const flags = node === undefined ? "" : ` ${node}`;
  const hint = `${plan.node} is leaving; 'godwit node leaving${flags}' shows how it goes, and --cancel ends it`;
  if (detach) return conclude(plan, plan.items, hint);
  const last = await waitInterruptibly(
    () => hint,
    (signal) => follow(line, plan, signal),
  );
  await show({ ...last, notices: last.notices.filter((one) => !plan.notices.includes(one)) });
  const open = last.items.filter(({ isDone }) => !isDone).map(({ container }) => container);
  const isSafe = last.state === "ready" && open.length === 0;
  if (isSafe || output === "json") conclude(last, plan.items, stateWords(last));
  if (last.state === "staying") throw new ExitWith(EXIT.failed, `the notice of ${last.node} was cancelled`);
  if (!isSafe)
    throw new ExitWith(EXIT.failed, `not moved or saved in time: ${open.join(", ") || "some containers"}`);
}

function stateWords({ items, leftMs, node, state }: LeavingStatus): string {
  if (state === "staying") return `${node} is not leaving`;
  const left = `${formatDuration(leftMs)} left`;
  if (state !== "ready") return `${node} is leaving, with ${left}`;
  return `${node} may be switched off: ${leavingSummary(items.filter(({ isDone }) => isDone))}; ${left}`;
}

/** Resolves with the last status. The cluster forgets why a container did not move, so the reasons are kept here. */
async function follow(line: Line, plan: LeavingStatus, signal: AbortSignal): Promise<LeavingStatus> {
  const reasons = new Map<string, LeavingItem>();
  for (let status = plan; ; status = await line.status()) {
    const items = status.items.map((item) => {
      const before = reasons.get(item.container);
      if (item.reason !== "") reasons.set(item.container, item);
      const isBetter = item.way === "precopy" || item.way === "copy";
      return { ...item, reason: item.reason || (isBetter ? "" : (before?.reason ?? "")) };
    });
    if (status !== plan && (status.state !== "leaving" || status.leftMs === 0)) return { ...status, items };
    await delay(LOOK_MS, undefined, { signal });
  }
}

export async function drainOnShutdown(
  enabled: boolean | undefined,
  options: Common & { readonly deadline?: number },
): Promise<void> {
  const { deadline } = options;
  if (deadline !== undefined && enabled !== true)
    throw new GodwitError("invalid", "--deadline goes with 'on': godwit drain-on-shutdown on --deadline 10m");
  using api = await connectApi(options.api);
  // The API reads 0 as unset, so a deadline of 0 is sent as 1 s. The API refuses that, and names the valid range.
  const deadlineSeconds =
    deadline === undefined ? 0 : Math.min(2 ** 31, Math.max(1, Math.ceil(deadline / 1_000)));
  if (enabled !== undefined) await api.call("setShutdownDrain", { enabled, deadlineSeconds });
  const { shutdownDeadlineSeconds: seconds = 0 } = await api.call("status", {});
  if (options.output === "json")
    printJson({ drainOnShutdown: seconds > 0, deadlineMs: seconds * 1_000 || null });
  else
    say(
      seconds > 0
        ? `drain on shutdown is on: a host that shuts down first moves or saves its containers, within ${formatDuration(seconds * 1_000)}`
        : "drain on shutdown is off: containers end when their host shuts down",
    );
}

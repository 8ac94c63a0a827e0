/**
 * `maintenance run`: evacuates nodes one after the other, runs a command for each, and returns its
 * containers.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { DrainPlanItem, DrainStatus, NodeSummary } from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import { lookUp } from "../../../proto/contract/lookup.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { isCallFailure, isUnreachable } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { runLocally } from "../local-command.ts";
import { printJson, table, type OutputFormat } from "../output.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { ReadyWatch } from "../ready-watch.ts";
import { drainDocument, PLAN_COLUMNS } from "../shape/drain.ts";
import { drainOf, followMoves, returnOf, type Followed, type MovingMany } from "./drain.ts";
import { say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

export interface MaintenanceOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  /** Names such as "n1,n2", or "all". */
  readonly nodes: string;
  readonly argv: readonly string[];
  readonly deadlineMs: number;
  readonly waitConnections?: number;
  readonly parallel: number;
  readonly perLink: number;
  readonly force: boolean;
  readonly waitReadyMs: number;
  readonly reboots: boolean;
  readonly dryRun: boolean;
}

type Stage = "evacuating" | "running the command" | "waiting until it is ready" | "returning";

interface NodeReport {
  readonly node: string;
  state: "done" | "failed" | "not begun" | "planned";
  stage?: Stage;
  evacuated?: Record<string, unknown>;
  command?: { readonly exitCode: number; readonly ms: number };
  returned?: Record<string, unknown>;
  error?: string;
}

const LOOK_MS = 1_000;

export async function runMaintenance(options: MaintenanceOptions): Promise<void> {
  using api = await connectApi(options.api);
  const names = chosen((await api.call("listNodes", {})).nodes, options.nodes);
  const reports: NodeReport[] = names.map((node) => ({ node, state: "not begun" }));
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, stop);
  try {
    for (const report of reports) {
      const { node } = report;
      try {
        await maintain(api, report, options, stopping.signal);
      } catch (error) {
        report.state = "failed";
        report.error = stopping.signal.aborted ? "interrupted" : wordsOf(error);
        throw new ExitWith(
          stopping.signal.aborted ? EXIT.interrupted : EXIT.failed,
          `${node}: ${report.error} while ${report.stage ?? "beginning"}; ${howToGoOn(report, names.slice(names.indexOf(node) + 1))}`,
        );
      }
    }
    if (options.output !== "json" && !options.dryRun) say(`maintenance of ${names.join(", ")} is done`);
  } finally {
    for (const name of ["SIGINT", "SIGTERM"] as const) process.off(name, stop);
    if (options.output === "json") printJson(reports);
  }
}

function chosen(nodes: readonly NodeSummary[], wanted: string): string[] {
  const asked =
    wanted === "all" ? nodes.map(({ name }) => name) : wanted.split(",").map((name) => name.trim());
  const names = asked.filter((name) => name !== "");
  if (names.length === 0) throw new GodwitError("invalid", "--nodes is empty; give for example n1,n2 or all");
  if (new Set(names).size < names.length)
    throw new GodwitError("invalid", `--nodes names a node twice: ${wanted}`);
  for (const name of names) {
    const node = lookUp(
      nodes.map(({ leaving, name, state }) => ({ leaving, name, state })),
      name,
      "node",
      "'godwit node ls' lists them",
    );
    // Check all nodes before anything is done to the first.
    if (["lost", "draining", "stopping", "off", "waking"].includes(node.state) || node.leaving !== undefined)
      throw new ExitWith(EXIT.refused, `node ${name} is ${node.leaving ?? node.state}; nothing was started`);
  }
  return names;
}

async function maintain(
  api: ApiClient,
  report: NodeReport,
  options: MaintenanceOptions,
  signal: AbortSignal,
): Promise<void> {
  const { argv, deadlineMs, dryRun, force, output, parallel, perLink, waitConnections } = options;
  const { node } = report;
  const tell = (text: string): void => {
    if (output !== "json") say(`${node}: ${text}`);
  };
  report.stage = "evacuating";
  const evacuation = drainOf(node, "evacuate", {
    deadlineMs,
    dryRun,
    force,
    parallel,
    perLink,
    waitConnections,
  });
  const evacuated = await moves(api, evacuation, output, signal);
  report.evacuated = drainDocument(evacuated.status, evacuated.plan);
  if (dryRun) {
    report.state = "planned";
    if (evacuated.plan.length === 0) tell("is empty");
    return;
  }
  mustBe(evacuated.status, "drained", "it could not be drained");
  tell(`evacuated; ${evacuated.status.moved.length} moved in ${formatDuration(evacuated.status.totalMs)}`);

  report.stage = "running the command";
  const beganAt = performance.now();
  const exitCode = await runLocally(
    argv.map((word) => word.replaceAll("{node}", node)),
    {
      env: { ...process.env, GODWIT_NODE: node },
      // With JSON output, standard output is reserved for the document.
      stdout: output === "json" ? 2 : "inherit",
      signal,
    },
  );
  report.command = { exitCode, ms: Math.round(performance.now() - beganAt) };
  signal.throwIfAborted();
  if (exitCode !== 0) throw new ExitWith(EXIT.failed, `the command ended with exit code ${exitCode}`);
  tell(`command finished in ${formatDuration(report.command.ms)}`);

  report.stage = "waiting until it is ready";
  await ready(api, node, options, signal);

  report.stage = "returning";
  const returned = await moves(api, returnOf(node, { dryRun, parallel, perLink }), output, signal);
  report.returned = drainDocument(returned.status, returned.plan);
  mustBe(returned.status, "returned", "not all containers returned");
  tell(
    `back in service; ${returned.status.moved.length} returned in ${formatDuration(returned.status.totalMs)}`,
  );
  for (const { container, reason } of returned.status.remaining) tell(`${container} ${reason}`);
  report.state = "done";
}

function mustBe(status: DrainStatus, wanted: string, otherwise: string): void {
  if (status.state === wanted) return;
  const why = status.state === "cancelled" ? "it was cancelled" : status.error;
  throw new ExitWith(EXIT.failed, `${otherwise}: ${why}`);
}

async function moves(
  api: ApiClient,
  moving: MovingMany,
  output: OutputFormat,
  signal: AbortSignal,
): Promise<Followed> {
  const showPlan = async (plan: readonly DrainPlanItem[]): Promise<void> => {
    if (output !== "json" && plan.length > 0)
      process.stdout.write(await table(plan, PLAN_COLUMNS, output === "wide"));
  };
  return await followMoves(api, moving, { signal, showPlan });
}

/**
 * Waits until the node is ready. The node may be away while it restarts, and so may an API that runs on it.
 */
async function ready(
  api: ApiClient,
  node: string,
  { reboots, waitReadyMs }: MaintenanceOptions,
  signal: AbortSignal,
): Promise<void> {
  const watch = new ReadyWatch(reboots);
  const deadlineMs = performance.now() + waitReadyMs;
  let last = "";
  for (;;) {
    signal.throwIfAborted();
    try {
      const { nodes } = await api.call("listNodes", {});
      const summary = nodes.find(({ name }) => name === node);
      if (summary === undefined) throw new ExitWith(EXIT.failed, "it was removed from the cluster");
      // A host that shuts down keeps reporting until its last moment.
      const lost = summary.state === "lost" || summary.leaving !== undefined;
      if (watch.see({ lost, leaseMs: summary.leaseMs, atMs: performance.now() })) return;
      last = watch.words;
    } catch (error) {
      if (!isUnreachable(error)) throw error;
      last = "the API cannot be reached";
    }
    if (performance.now() > deadlineMs)
      throw new ExitWith(EXIT.failed, `it was not ready within ${formatDuration(waitReadyMs)} (${last})`);
    await delay(LOOK_MS, undefined, { signal });
  }
}

const wordsOf = (error: unknown): string => (isCallFailure(error) ? error.details : messageOf(error));

/** Says what state the node was left in, and what to do next. */
function howToGoOn({ node, stage }: NodeReport, rest: readonly string[]): string {
  const others =
    rest.length === 0 ? "" : `, then continue with 'godwit maintenance run --nodes ${rest.join(",")} …'`;
  const back = `run 'godwit node return ${node}' to uncordon it and bring its containers back`;
  switch (stage) {
    case "evacuating":
      return `${node} is cordoned, and a running evacuation continues ('godwit node evacuate --cancel ${node}' cancels it); ${back}${others}`;
    case "running the command":
    case "waiting until it is ready":
      return `${node} stays drained; when it is in order, ${back}${others}`;
    case "returning":
      return `${node} is uncordoned, and a running return continues; run 'godwit node return ${node}' to bring back what is still missing${others}`;
    default:
      return "nothing was done to it";
  }
}

/** `node drain`, `node evacuate` and `node return`. */

import type { ClientReadableStream, Metadata } from "@grpc/grpc-js";
import type { DrainPlanItem, DrainStatus } from "../../../proto/gen/godwit/v1/api.ts";
import { requestMetadata, type ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { printJson, table, type OutputFormat } from "../output.ts";
import { patiently, PATIENCE_MS, type WaitsFor } from "../patience.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { isWatched } from "../../local/progress.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { DRAIN_COLUMNS, drainDocument, drainLines, PLAN_COLUMNS } from "../shape/drain.ts";
import { remark, say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

interface Common {
  readonly api?: string;
  readonly output: OutputFormat;
}

export interface MoveManyOptions extends Common {
  readonly parallel: number;
  readonly perLink: number;
  readonly dryRun: boolean;
  readonly detach: boolean;
}

export interface DrainOptions extends MoveManyOptions {
  readonly deadlineMs: number;
  readonly force: boolean;
  readonly all?: boolean;
  /** In milliseconds. */
  readonly waitConnections?: number | undefined;
}

/**
 * A drain, an evacuation or a return: each begins with a plan, and then continues in the cluster without this
 * command.
 */
export interface MovingMany {
  readonly verb: "drain" | "evacuate" | "return";
  /** The waiting time that the user has allowed, through a deadline or a wait for connections. */
  readonly grantedMs: number;
  /**
   * Opens the stream of status messages.
   * @param follow True when the operation has already begun. The metadata's request id makes the scheduler
   * begin it only once, however often this is called.
   */
  readonly open: (api: ApiClient, follow: boolean, metadata: Metadata) => ClientReadableStream<DrainStatus>;
}

export const drainOf = (
  node: string,
  verb: "drain" | "evacuate",
  options: Pick<
    DrainOptions,
    "parallel" | "perLink" | "dryRun" | "deadlineMs" | "force" | "all" | "waitConnections"
  >,
): MovingMany => {
  const { all, deadlineMs, dryRun, force, parallel, perLink, waitConnections: waitConnectionsMs } = options;
  const deadlineSeconds = Math.ceil(deadlineMs / 1000);
  const evacuate = verb === "evacuate";
  const request = {
    node,
    all,
    deadlineSeconds,
    parallel,
    perLink,
    dryRun,
    force,
    evacuate,
    waitConnectionsMs,
  };
  const grantedMs = deadlineMs + (waitConnectionsMs ?? 0);
  return {
    verb,
    grantedMs,
    open: (api, follow, metadata) => api.stub.drain({ ...request, follow }, metadata),
  };
};

export const returnOf = (
  node: string,
  { dryRun, parallel, perLink }: Pick<MoveManyOptions, "parallel" | "perLink" | "dryRun">,
): MovingMany => ({
  verb: "return",
  grantedMs: 0,
  open: (api, follow, metadata) => api.stub.returnNode({ node, parallel, perLink, dryRun, follow }, metadata),
});

export interface Followed {
  readonly plan: readonly DrainPlanItem[];
  /** The last status received; for a dry run and with --detach, the first. */
  readonly status: DrainStatus;
}

function tell({ notices }: DrainStatus): void {
  for (const notice of notices) remark(`notice: ${notice}`);
}

/** Says why no container is moving. Returns undefined if one is, or if no reason is known. */
function waitOf({ notices, remaining }: DrainStatus): string | undefined {
  if (remaining.some(({ to }) => to !== "")) return undefined;
  const reasons = [...remaining.map(({ container, reason }) => `${container} (${reason})`), ...notices];
  const rest = reasons.length > 3 ? ` and ${reasons.length - 3} more` : "";
  return reasons.length === 0 ? undefined : reasons.slice(0, 3).join(", ") + rest;
}

interface FollowOptions {
  readonly signal: AbortSignal;
  readonly detach?: boolean;
  readonly showPlan?: (plan: readonly DrainPlanItem[]) => Promise<void>;
}

/** Shows the plan, reports each container that has moved, and resolves when the operation is over. */
export function followMoves(api: ApiClient, moving: MovingMany, options: FollowOptions): Promise<Followed> {
  const hint = (): string => `it continues until 'godwit node ${moving.verb} --cancel' ends it`;
  return patiently({ hint, limitMs: PATIENCE_MS + moving.grantedMs }, options.signal, (signal, waitsFor) =>
    follow(api, moving, { ...options, signal }, waitsFor),
  );
}

async function follow(
  api: ApiClient,
  { open }: MovingMany,
  options: FollowOptions,
  waitsFor: WaitsFor,
): Promise<Followed> {
  const { detach, showPlan, signal } = options;
  let plan: readonly DrainPlanItem[] = [];
  let last: DrainStatus | undefined;
  let expectedMs: number | undefined;
  let isBegun = false;
  const said = new Set<string>();
  const metadata = requestMetadata();
  const stream = followStream(() => open(api, isBegun, metadata), signal);
  for await (const status of stream) {
    last = status;
    if (status.state === "planned") {
      ({ expectedMs, plan } = status);
      await showPlan?.(plan);
      if (isWatched() && expectedMs !== undefined)
        remark(`these moves take about ${formatDuration(expectedMs)}`);
      tell(status);
      continue;
    }
    isBegun = true;
    if (detach === true) break;
    waitsFor(waitOf(status));
    for (const item of status.moved) {
      const move = item.migrationId || item.container;
      if (isWatched() && !said.has(move))
        remark(`${item.container} moved to ${item.to}, ${status.remaining.length} to go`);
      said.add(move);
    }
  }
  if (last === undefined)
    throw new ExitWith(EXIT.failed, "the API sent no status; check the node with 'godwit node ls'");
  if (last.state === "drained") tell(last);
  return { plan, status: { ...last, expectedMs } };
}

export async function moveMany(node: string, moving: MovingMany, options: MoveManyOptions): Promise<void> {
  using api = await connectApi(options.api);
  const { detach, dryRun, output } = options;
  const { verb } = moving;
  const what = verb === "evacuate" ? "evacuation" : verb;
  const hint = (): string =>
    `the ${what} continues if it has begun; follow it with 'godwit events -f', cancel it with 'godwit node ${verb} --cancel ${node}'`;
  const showPlan = async (plan: readonly DrainPlanItem[]): Promise<void> => {
    if (output !== "json" && plan.length > 0)
      process.stdout.write(`${await table(plan, PLAN_COLUMNS, output === "wide")}${dryRun ? "" : "\n"}`);
  };
  const { plan, status } = await waitInterruptibly(hint, (signal) =>
    followMoves(api, moving, { signal, detach, showPlan }),
  );
  if (output === "json") printJson(drainDocument(status, plan));
  else if (status.state !== "planned" && !detach && drainLines(status).length > 0)
    process.stdout.write(await table(drainLines(status), DRAIN_COLUMNS, output === "wide"));
  const line = outcomeOf(status, plan, what);
  if (output !== "json" && line !== "") say(line);
}

/**
 * Describes the outcome in one line.
 * @throws ExitWith when the operation failed or was cancelled.
 */
function outcomeOf(status: DrainStatus, plan: readonly DrainPlanItem[], what: string): string {
  const { node, moved, state } = status;
  const count = `${moved.length} moved in ${formatDuration(status.totalMs)}`;
  switch (state) {
    case "failed": {
      const verdict =
        what === "return" ? `not all containers returned to ${node}` : `${node} could not be drained`;
      throw new ExitWith(
        EXIT.failed,
        `${verdict}: ${status.error || `${status.failed.length} containers stay`}`,
      );
    }
    case "cancelled":
      throw new ExitWith(EXIT.failed, `the ${what} of ${node} was cancelled`);
    case "drained":
      return `${node} is drained: ${count}`;
    case "returned":
      return `${node} is uncordoned: ${count}`;
    case "planned":
      if (plan.length > 0) return "";
      if (status.notices.length > 0) return `${node} has no containers`;
      return what === "return" ? `nothing was evacuated from ${node}` : `${node} is empty already`;
    default:
      return `the ${what} of ${node} is running; follow it with 'godwit events -f'`;
  }
}

export async function cancelMoves(
  node: string,
  verb: "drain" | "evacuate" | "return",
  options: Common,
): Promise<void> {
  using api = await connectApi(options.api);
  const status = await api.call(verb === "return" ? "cancelReturn" : "cancelDrain", { node });
  if (options.output === "json") {
    printJson(drainDocument(status));
    return;
  }
  say(
    verb === "return"
      ? `cancelled the return to ${status.node}; continue it with 'godwit node return ${status.node}'`
      : `cancelled the ${verb === "evacuate" ? "evacuation" : "drain"} of ${status.node}; the node stays cordoned until 'godwit node ${verb === "evacuate" ? "return" : "uncordon"} ${status.node}'`,
  );
}

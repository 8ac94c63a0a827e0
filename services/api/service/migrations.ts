/** Handles the API's calls about moves and migrations. */

import { secondTryOf, WITH_CROWD } from "../../../proto/contract/crowd-fault.ts";
import type {
  ListMigrationsRequest,
  ListMigrationsResponse,
  MigrationInfo,
  MigrationRef,
  MoveRequest,
  SetDirectMovesRequest,
  SetDirectMovesResponse,
  SetVerifyMovesRequest,
  SetVerifyMovesResponse,
} from "../../../proto/gen/godwit/v1/api.ts";
import { AllocationState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationFigures, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { NatsConnection } from "@nats-io/transport-node";
import { requestId, type Scheduler } from "../../../scheduler/mod.ts";
import { askForecast, NO_FORECAST } from "../session/forecast.ts";
import { may, sight } from "../access/scope.ts";
import { findContainer, findMigration, findNode, projectOfContainer } from "../find.ts";
import { follow, waitFor } from "../follow.ts";
import { migrationInfo, runningThenNewest } from "../view/migration.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

const DEFAULT_LIMIT = 100;
/** A source that takes longer to resume its container is in trouble, so the abort is reported anyway. */
const RESUME_LIMIT_MS = 10_000;

export class MigrationService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;

  constructor(scheduler: Scheduler, connection: NatsConnection) {
    this.#scheduler = scheduler;
    this.#connection = connection;
  }

  async move(request: MoveRequest): Promise<MigrationInfo> {
    const state = this.#scheduler.state();
    const known = this.#view(requestId() ?? "");
    // This is a retry of a request whose answer was lost.
    if (known !== undefined && may("move", projectOfContainer(state, known.containerId))) return known;
    const container = findContainer(state, request.nameOrId);
    const name = container.spec?.name ?? container.id;
    const containerId = container.id;
    const order = {
      containerId,
      ...(request.node === "" ? {} : { to: findNode(state, request.node).name }),
      mode: request.mode === MigrationMode.UNSPECIFIED ? MigrationMode.AUTO : request.mode,
      blackoutBudgetMs: request.blackoutBudgetMs,
      bandwidthBytesPerSecond: request.bandwidthBytesPerSecond,
      verify: request.verify,
      stopped: request.stopped,
      reason: "operator",
    };
    const plan = this.#scheduler.migrations.plan({ ...order, isTried: request.dryRun });
    // A forecast takes a second to measure. It is awaited only where a blackout budget may forbid the move, or
    // where the caller asked for the forecast itself.
    const { forecast, remark, rehearsal } =
      !plan.stopped && !plan.asleep && (request.dryRun || plan.blackoutBudgetMs > 0)
        ? await askForecast(this.#connection, containerId, plan, request.dryRun)
        : NO_FORECAST;
    if (forecast !== undefined && forecast.refusal !== "")
      throw new GodwitError(
        "refused",
        `${name} cannot move from ${plan.from} to ${plan.to}: ${forecast.refusal}`,
      );
    if (!request.dryRun) {
      const migration = await this.#scheduler.migrations.start({
        ...order,
        to: plan.to,
        ...(forecast === undefined ? {} : { predicted: forecast }),
      });
      // The agents may have begun before this answer is made, so the migration's present state is looked up.
      return this.#view(migration.id) ?? migrationInfo(migration, undefined);
    }
    return {
      predicted: forecast,
      remark: plan.stopped
        ? "it is stopped, and only its files move"
        : plan.asleep
          ? "its memory moves with its files"
          : remark,
      asleep: plan.asleep,
      rehearsal: rehearsal ?? "",
      id: "",
      container: name,
      containerId,
      from: plan.from,
      to: plan.to,
      mode: plan.mode,
      state: "planned",
      phase: "",
      figures: MigrationFigures.fromPartial({}),
      error: "",
      startedAtMs: 0,
      endedAtMs: 0,
      bytesDone: 0,
      bytesTotal: 0,
      reason: order.reason,
      verify: plan.verify,
      togetherWith: this.#scheduler.migrations.goingAlong(containerId).join(", ") || undefined,
    };
  }

  /** Yields the migration each time it changes, until it has ended. */
  async *watch(request: MigrationRef, signal: AbortSignal): AsyncGenerator<MigrationInfo> {
    const { id } = findMigration(this.#scheduler.state(), request.id, { byPrefix: true });
    const changes = follow(this.#scheduler, signal, () => this.#view(this.#lastTryOf(id)), {
      key: (info) => JSON.stringify(info),
      last: ({ state }) => state === "finished" || state === "aborted" || state === "lost",
    });
    for await (const info of changes) {
      if (info.state === "aborted") await this.#resumed(info, signal);
      yield info;
    }
  }

  /**
   * Waits until the source of an aborted move has resumed the container. The abort is in the log before that,
   * and a script's next command would find the container frozen.
   */
  async #resumed({ containerId, from }: MigrationInfo, signal: AbortSignal): Promise<void> {
    const isOver = (): boolean => {
      const { containers, nodes } = this.#scheduler.state();
      const container = containers[containerId];
      if (container?.allocation?.node !== from || container.migrationId !== "") return true;
      if (nodes[from]?.state !== NodeState.READY) return true;
      const runtime = this.#scheduler.runtime();
      const states = [container.allocation.state, runtime.container(containerId)?.state];
      return runtime.node(from)?.isCurrent === true && !states.includes(AllocationState.FROZEN);
    };
    try {
      await waitFor(
        this.#scheduler,
        signal,
        RESUME_LIMIT_MS,
        () => "still frozen",
        () => isOver() || undefined,
      );
    } catch (error) {
      if (!(error instanceof GodwitError && error.code === "deadline")) throw error;
    }
  }

  /** Lists running migrations first, then the others from the newest on. */
  async list(request: ListMigrationsRequest): Promise<ListMigrationsResponse> {
    const state = this.#scheduler.state();
    if (request.id !== "") {
      const { id, trace } = findMigration(state, request.id, { byPrefix: true });
      const found = this.#view(id);
      const steps = trace && {
        source: [...trace.source],
        target: [...trace.target],
        before: trace.before && { list: [...trace.before.list] },
      };
      return { migrations: found === undefined ? [] : [{ ...found, trace: steps }] };
    }
    // A container that was removed still has a history under its name.
    const wanted =
      request.container === "" ? undefined : (idOf(state, request.container) ?? request.container);
    const sees = sight();
    const records = Object.values(state.migrations)
      .filter(
        (record) => wanted === undefined || record.containerId === wanted || record.containerName === wanted,
      )
      .filter(({ containerId }) => sees(projectOfContainer(state, containerId)))
      .sort(runningThenNewest);
    const migrations = records
      .slice(0, request.limit === 0 ? DEFAULT_LIMIT : request.limit)
      .map((record) => this.#view(record.id));
    return { migrations: migrations.filter((info) => info !== undefined) };
  }

  async cancel(request: MigrationRef): Promise<MigrationInfo> {
    const id = this.#lastTryOf(findMigration(this.#scheduler.state(), request.id).id);
    await this.#scheduler.migrations.cancel(id);
    const info = this.#view(id);
    if (info === undefined) throw new GodwitError("not-found", `migration ${id} is no longer in the history`);
    return info;
  }

  async setDirectMoves({ enabled }: SetDirectMovesRequest): Promise<SetDirectMovesResponse> {
    await this.#scheduler.migrations.setDirectMoves(enabled);
    return {};
  }

  async setVerifyMoves({ enabled }: SetVerifyMovesRequest): Promise<SetVerifyMovesResponse> {
    await this.#scheduler.migrations.setVerifyMoves(enabled);
    return {};
  }

  #lastTryOf(id: string): string {
    const { migrations } = this.#scheduler.state();
    const isRepeated = migrations[id]?.error.includes(WITH_CROWD) === true && secondTryOf(id) in migrations;
    return isRepeated ? secondTryOf(id) : id;
  }

  #view(id: string): MigrationInfo | undefined {
    const { migrations } = this.#scheduler.state();
    const record = Object.hasOwn(migrations, id) ? migrations[id] : undefined;
    return record === undefined ? undefined : migrationInfo(record, this.#scheduler.runtime().migration(id));
  }
}

function idOf(state: ReturnType<Scheduler["state"]>, nameOrId: string): string | undefined {
  try {
    return findContainer(state, nameOrId, { byPrefix: true }).id;
  } catch (error) {
    if (error instanceof GodwitError && error.code === "not-found") return undefined;
    throw error;
  }
}

export const migrationHandlers = (calls: Calls, migrations: MigrationService) =>
  ({
    move: [inProject("move"), calls.change((request) => migrations.move(request))],
    watchMigration: [
      inProject("view"),
      calls.leaderStream((request, signal) => migrations.watch(request, signal)),
    ],
    listMigrations: [inProject("view"), calls.unary((request) => migrations.list(request))],
    cancelMigration: [inProject("move"), calls.change((request) => migrations.cancel(request))],
    setVerifyMoves: [inCluster("admin"), calls.change((request) => migrations.setVerifyMoves(request))],
    setDirectMoves: [inCluster("admin"), calls.change((request) => migrations.setDirectMoves(request))],
  }) satisfies Handlers;

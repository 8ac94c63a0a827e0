/** `move`, and the cancellation of migrations. */

import type { MigrationInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { patiently } from "../patience.ts";
import { startProgress } from "../../local/progress.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { copyWords, migrationRow, migrationSummary } from "../shape/migration.ts";
import { remark, say } from "../../local/say.ts";
import { WITH_CROWD } from "../../../proto/contract/crowd-fault.ts";
import { connectApi } from "../../local/connect.ts";

export interface MoveOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly mode: MigrationMode;
  readonly blackoutBudgetMs: number;
  readonly bandwidthBytesPerSecond: number;
  readonly verify?: boolean;
  readonly stopped?: boolean;
  readonly dryRun: boolean;
  readonly detach: boolean;
}

export async function move(nameOrId: string, node: string, options: MoveOptions): Promise<void> {
  using api = await connectApi(options.api);
  const { mode, blackoutBudgetMs, bandwidthBytesPerSecond, dryRun, verify, stopped } = options;
  const started = await api.call("move", {
    nameOrId,
    node,
    mode,
    blackoutBudgetMs,
    bandwidthBytesPerSecond,
    dryRun,
    verify,
    stopped,
  });
  const hint = (): string =>
    `the move continues in the background; check it with 'godwit migrations ${started.id}', cancel it with 'godwit migrations --cancel ${started.id}'`;
  const [info = started, ...along] =
    dryRun || options.detach ? [] : await waitInterruptibly(hint, (signal) => allEnded(api, started, signal));
  if (info.id !== started.id)
    remark(`${WITH_CROWD}, so the move was repeated without a crowd; see 'godwit migrations ${started.id}'`);
  if (options.output === "json") printJson(migrationRow(info));
  if (info.state === "aborted")
    throw new ExitWith(
      info.errorCode === "refused" ? EXIT.refused : EXIT.failed,
      `${info.container} stays on ${info.from}: ${info.error}`,
    );
  const lost = [info, ...along].find(({ state }) => state === "lost");
  if (lost !== undefined)
    throw new ExitWith(EXIT.failed, `${lost.container} was killed on ${lost.to}: ${lost.error}`);
  if (options.output === "json") return;
  say(
    options.detach && !dryRun
      ? `${info.container} is moving from ${info.from} to ${info.to}; check it with 'godwit migrations ${info.id}'`
      : migrationSummary(info),
  );
  for (const one of along) say(migrationSummary(one));
}

const isOver = ({ state }: MigrationInfo): boolean =>
  state === "finished" || state === "aborted" || state === "lost";

async function ended(api: ApiClient, started: MigrationInfo, signal: AbortSignal): Promise<MigrationInfo> {
  using progress = await startProgress();
  return await untilMoved(api, started.id, signal, (info) => {
    const phase = info.phase === "" ? info.state : info.phase;
    const label = `${info.from} → ${info.to} ${phase}${info.copy === undefined ? "" : `: ${copyWords(info.copy)}`}`;
    progress.update(info.bytesDone, info.bytesTotal, label);
  });
}

/** Returns the move when it has ended, and then those of the containers that share volumes with its container. */
async function allEnded(
  api: ApiClient,
  started: MigrationInfo,
  signal: AbortSignal,
): Promise<MigrationInfo[]> {
  const own = await ended(api, started, signal);
  const all = [own];
  for (const id of own.group?.migrationIds ?? [])
    if (id !== own.id) all.push(await untilMoved(api, id, signal));
  return all;
}

/** Returns the move when it has ended. The scheduler aborts one that makes no progress, unless it has been switched. */
export function untilMoved(
  api: ApiClient,
  id: string,
  interrupted: AbortSignal,
  show?: (info: MigrationInfo) => void,
): Promise<MigrationInfo> {
  const hint = (): string => `check it with 'godwit migrations ${id}'`;
  return patiently({ hint }, interrupted, async (signal, waitsFor) => {
    let state = "new";
    for await (const info of followStream(() => api.stub.watchMigration({ id }), signal)) {
      if (isOver(info)) return info;
      ({ state } = info);
      waitsFor(info.error || undefined);
      show?.(info);
    }
    throw new ExitWith(EXIT.failed, `lost track of migration ${id} while it was ${state}; ${hint()}`);
  });
}

export interface CancelOptions {
  readonly api?: string;
  readonly output: OutputFormat;
}

export async function cancel(id: string, options: CancelOptions): Promise<void> {
  using api = await connectApi(options.api);
  await cancelled(api, id, options);
}

/** Cancels the migration that a container is in. */
export async function cancelMoveOf(nameOrId: string, options: CancelOptions): Promise<void> {
  using api = await connectApi(options.api);
  const { spec, migrationId } = await api.call("inspectContainer", { nameOrId });
  if (migrationId === "") throw new ExitWith(EXIT.refused, `${spec?.name ?? nameOrId} is not moving`);
  await cancelled(api, migrationId, options);
}

async function cancelled(api: ApiClient, id: string, options: CancelOptions): Promise<void> {
  const asked = await api.call("cancelMigration", { id });
  const hint = (): string =>
    `the cancellation continues in the background; check it with 'godwit migrations ${asked.id}'`;
  const info = await waitInterruptibly(hint, (signal) => ended(api, asked, signal));
  if (options.output === "json") printJson(migrationRow(info));
  if (info.state === "finished")
    throw new ExitWith(EXIT.refused, `too late: ${info.container} already runs on ${info.to}`);
  if (options.output !== "json") say(`${info.container} stays on ${info.from}`);
}

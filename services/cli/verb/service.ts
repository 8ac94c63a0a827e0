/** `service ls`, `inspect`, `ps`, `history`, `scale`, `restart`, `rollback` and `rm`. */

import { stopGraceMs } from "../../../proto/contract/stop-grace.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ServiceInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { printFields, printJson, printList, type OutputFormat } from "../output.ts";
import { patiently, type WaitsFor } from "../patience.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { lookUpAll } from "../several-names.ts";
import { containerColumns } from "../shape/container.ts";
import {
  failedSince,
  replicaColumns,
  replicaRow,
  revisionColumns,
  revisionRow,
  serviceColumns,
  serviceDetail,
  serviceRow,
  serviceSummary,
} from "../shape/service.ts";
import { untilRolledOut } from "./roll-out.ts";
import { remark, say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

interface ListOptions {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface ChangeOptions extends ListOptions {
  readonly detach: boolean;
  readonly timeoutMs: number;
}

export async function list(options: ListOptions): Promise<void> {
  using api = await connectApi(options.api);
  const { services } = await api.call("listServices", {});
  await printList(options.output, services, serviceColumns(Date.now()), serviceRow);
}

export async function inspect(name: string, options: ListOptions): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectService", { name });
  if (options.output === "json") {
    printJson(serviceDetail(info));
    return;
  }
  await printFields(serviceSummary(info, Date.now()));
  if (info.containers.length === 0) return;
  process.stdout.write("\n");
  await printList(options.output, info.containers, containerColumns(Date.now()), () => undefined);
}

export async function ps(name: string, options: ListOptions): Promise<void> {
  using api = await connectApi(options.api);
  const { containers } = await api.call("inspectService", { name });
  await printList(options.output, containers, replicaColumns(Date.now()), replicaRow);
}

export async function history(name: string, options: ListOptions): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectService", { name });
  await printList(options.output, info.revisions, revisionColumns(info, Date.now()), (one) =>
    revisionRow(info, one),
  );
}

export async function restart(name: string, options: ChangeOptions): Promise<void> {
  using api = await connectApi(options.api);
  await follow(await api.call("restartService", { name }), options);
}

export async function scale(name: string, replicas: number, options: ChangeOptions): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("scaleService", { name, replicas });
  await follow(info, options);
}

export async function rollBack(
  name: string,
  options: ChangeOptions & { readonly to: number },
): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("rollBackService", { name, revision: options.to });
  await follow(info, options);
}

async function follow(changed: ServiceInfo, options: ChangeOptions): Promise<void> {
  using api = await connectApi(options.api);
  const hint = (): string =>
    `the roll-out continues in the background; check it with 'godwit service inspect ${changed.name}'`;
  const terms = { afterVersion: changed.version - 1, timeoutMs: options.timeoutMs };
  const info = options.detach
    ? changed
    : await waitInterruptibly(hint, (signal) => untilRolledOut(api, changed.name, terms, signal));
  if (options.output === "json") printJson(serviceDetail(info));
  else
    say(
      `${info.name} is ${info.state} at revision ${info.revision}: ${info.available} of ${info.spec?.replicas ?? 0} available`,
    );
  const isRolledBack = info.revision !== changed.revision && failedSince(info, terms.afterVersion).length > 0;
  if (!options.detach && (info.state === "paused" || isRolledBack))
    throw new ExitWith(EXIT.failed, `${info.name} is ${info.state}: ${info.message}`);
}

export async function remove(
  names: readonly string[],
  options: { readonly api?: string; readonly detach: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  const found = await lookUpAll(names, {
    kind: "service",
    hint: "'godwit service ls' lists them",
    list: async () => (await api.call("listServices", {})).services.map(({ name }) => ({ name })),
    label: ({ name }) => name,
  });
  for (const wanted of found) {
    const { name, spec } = await api.call("removeService", { name: wanted });
    if (spec?.template?.volumes.some(isVolume))
      remark(`notice: the volumes of ${name} stay; 'godwit volume ls' lists them`);
    if (options.detach) {
      say(`${name}: removal requested`);
      continue;
    }
    const hint = (): string =>
      `the removal of ${name} continues in the background; check it with 'godwit service ls'`;
    const terms = { hint, expectedMs: stopGraceMs(spec?.template) };
    await waitInterruptibly(hint, (interrupted) =>
      patiently(terms, interrupted, (signal, waitsFor) => untilGone(api, name, signal, waitsFor)),
    );
    say(`${name} removed`);
  }
}

async function untilGone(
  api: ApiClient,
  name: string,
  signal: AbortSignal,
  waitsFor: WaitsFor,
): Promise<void> {
  try {
    for await (const { containers, message } of followStream(() => api.stub.watchService({ name }), signal))
      waitsFor(message || `${containers.length} of the containers of ${name} are still there`);
  } catch (error) {
    // The service was gone before it could be watched.
    if (!isCallFailure(error) || error.code !== GRPC.notFound) throw error;
  }
}

/** `backup definitions`: stores, lists, restores and removes backups of projects, networks, configs, secrets, services and jobs. */

import {
  type DefinitionOutcome,
  DefinitionResult,
  type DefinitionsInfo,
  type DefinitionsProgress,
} from "../../../proto/gen/godwit/v1/definitions.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { ending, EXIT, ExitWith } from "../failure.ts";
import { type Column, type OutputFormat, printJson, printList } from "../output.ts";
import { startProgress } from "../../local/progress.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { timeOrNull } from "../../text/words.ts";
import { untilRolledOut } from "./roll-out.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}

/** These calls wait for a running backup. */
const LONGEST_CALL_MS = 6 * 3_600_000;
const ROLL_OUT_MS = 600_000;

const rowOf = ({ takenAtMs, ...rest }: DefinitionsInfo) => ({ ...rest, takenAt: timeOrNull(takenAtMs) });
const COLUMNS: Column<DefinitionsInfo>[] = [
  { title: "ID", cell: ({ id }) => id },
  { title: "CLUSTER", cell: ({ own, series }) => (own ? "this one" : series) },
  { title: "AGE", cell: ({ takenAtMs }) => formatAge(Date.now() - takenAtMs), right: true },
  ...(["projects", "networks", "configs", "secrets", "services", "jobs"] as const).map((kind) => ({
    title: kind.toUpperCase(),
    cell: (info: DefinitionsInfo) => String(info[kind]),
    right: true,
  })),
];

export async function saveDefinitions(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("saveDefinitions", {}, LONGEST_CALL_MS);
  if (options.output === "json") printJson(rowOf(info));
  else say(`the present definitions are stored as ${info.id}`);
}

export async function listDefinitions(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  await printList(options.output, (await api.call("listDefinitions", {})).definitions, COLUMNS, rowOf);
}

export async function removeDefinitions(id: string, options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("removeDefinitions", { id }, LONGEST_CALL_MS);
  say(`definitions ${id} removed`);
}

function report({ kind, name, notes, result, source }: DefinitionOutcome): void {
  if (result === DefinitionResult.FAILED) return remark(`${kind} ${name}: ${notes.join("; ")}`);
  if (result === DefinitionResult.RESTORED) say(`${kind} ${name} restored from the definitions ${source}`);
  else if (result === DefinitionResult.SAME) say(`${kind} ${name} left alone: it exists`);
  else say(`${kind} ${name} left alone: it exists, and differs from the definitions ${source}`);
  for (const note of notes) say(`  ${note}`);
}

/** Restores definitions, and prints the outcome of each. Without an id, it uses the newest backup of every cluster. */
export async function bringBack(api: ApiClient, id = ""): Promise<DefinitionOutcome[]> {
  await api.findLeader();
  const outcomes: DefinitionOutcome[] = [];
  try {
    using progress = await startProgress();
    const messages: AsyncIterable<DefinitionsProgress> = api.stub.restoreDefinitions({ id });
    for await (const { bytes, outcome } of messages)
      if (outcome === undefined) progress.update(bytes, 0, "definitions");
      else outcomes.push(outcome);
  } finally {
    outcomes.forEach(report);
  }
  return outcomes;
}

export const isLeftAlone = ({ result }: DefinitionOutcome): boolean =>
  result === DefinitionResult.SAME || result === DefinitionResult.DIFFERENT;

/** Returns the containers that belong to no service, and names the replicas that their service has not restored. */
export function withoutReplicas(names: readonly string[], outcomes: readonly DefinitionOutcome[]): string[] {
  return names.filter((name) => {
    const service = outcomes.find(({ replicas }) => replicas.includes(name));
    if (service?.kind === "service" && service.result !== DefinitionResult.RESTORED)
      remark(
        `${name} is left out: it is a replica of ${service.name}; 'godwit backup restore ${name}' makes a single container of it`,
      );
    return service === undefined;
  });
}

/** Waits for the restored services, unless `detach` is set. Returns what has failed. */
export async function failuresOf(
  api: ApiClient,
  outcomes: readonly DefinitionOutcome[],
  detach: boolean,
): Promise<string[]> {
  const failed = outcomes
    .filter(({ result }) => result === DefinitionResult.FAILED)
    .map(({ kind, name }) => `${kind} ${name}`);
  const hint = (): string => "the services start in the background; check them with 'godwit service ls'";
  for (const { kind, name, result } of detach ? [] : outcomes) {
    if (kind !== "service" || result !== DefinitionResult.RESTORED) continue;
    try {
      const { available, message, spec, state } = await waitInterruptibly(hint, (signal) =>
        untilRolledOut(api, name, { afterVersion: 0, timeoutMs: ROLL_OUT_MS }, signal),
      );
      if (state === "paused") throw new ExitWith(EXIT.failed, `it is paused: ${message}`);
      say(`${name} is ${state}: ${available} of ${spec?.replicas ?? 0} available`);
    } catch (error) {
      const { exitCode, line } = ending(error, "");
      if (exitCode === EXIT.interrupted) throw error;
      failed.push(`service ${name}`);
      remark(`service ${name}: ${line}`);
    }
  }
  return failed;
}

export async function restoreDefinitions(
  id: string,
  options: Pick<Options, "api"> & { readonly detach: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  const outcomes = await bringBack(api, id);
  if (outcomes.length === 0) say("the repository has no definitions to restore");
  const failed = await failuresOf(api, outcomes, options.detach);
  if (failed.length > 0) throw new ExitWith(EXIT.failed, `these are not back: ${failed.join(", ")}`);
}

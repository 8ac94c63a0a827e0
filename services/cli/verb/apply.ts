/** `apply` and `diff`: bring services to what a file describes, or show the differences. */

import type { ServiceChange, ServiceInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { isCallFailure, isUnreachable } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { remarkOnLimits } from "../limit-notices.ts";
import { changeDocument, changeLines } from "../manifest/compare.ts";
import { MAX_MANIFEST_BYTES, readManifest, type Manifest } from "../manifest/service.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { inputName, readText } from "../read-input.ts";
import { connectApi, waitInterruptibly } from "../session.ts";
import { containerFields } from "../settings/container.ts";
import { serviceDetail } from "../shape/service.ts";
import { untilRolledOut } from "./roll-out.ts";
import { remark, say } from "../say.ts";

interface FileOptions {
  readonly api?: string;
  readonly output: OutputFormat;
}
export interface ApplyOptions extends FileOptions {
  readonly dryRun: boolean;
  readonly detach: boolean;
  readonly timeoutMs: number;
}

export async function diff(file: string, options: FileOptions): Promise<void> {
  const manifest = await load(file);
  using api = await connectApi(options.api);
  const changes = await planned(api, manifest);
  show(changes, options.output);
  if (changes.some(changesAnything)) throw new ExitWith(EXIT.changes);
}

export async function apply(file: string, options: ApplyOptions): Promise<void> {
  const manifest = await load(file);
  using api = await connectApi(options.api);
  const changes = await planned(api, manifest);
  if (options.output !== "json" || options.dryRun) show(changes, options.output);
  if (options.dryRun) return;
  const services = manifest.services.map(({ spec }, at) => ({
    spec,
    // Apply only if the service still has the version that was shown, so that a concurrent change is not
    // overwritten.
    expectedVersion: changes[at]?.version ?? 0,
  }));
  await api.call("applyServices", { services, dryRun: false });
  const changed = changes.filter(({ action }) => action !== "none");
  await remarkOnLimits(api, ...changed.map(({ after }) => after?.template?.limits));
  if (options.detach) {
    if (options.output === "json") printJson(changes.map(changeDocument));
    return;
  }
  const hint = (): string => `the roll-out continues in the background; check it with 'godwit service ls'`;
  const infos = await waitInterruptibly(hint, (signal) =>
    Promise.all(
      changed.map(({ name, version }) =>
        untilRolledOut(api, name, { afterVersion: version, timeoutMs: options.timeoutMs }, signal),
      ),
    ),
  );
  if (options.output === "json") printJson(infos.map(serviceDetail));
  else for (const info of infos) say(summary(info));
  const failed = infos.filter((info, at) => info.state === "paused" || !isAsApplied(info, changed[at]));
  if (failed.length > 0)
    throw new ExitWith(
      EXIT.failed,
      failed.map((info) => `${info.name} is ${info.state}: ${info.message}`).join("; "),
    );
  if (!changes.some(changesAnything) && options.output !== "json") say("nothing to change");
}

/**
 * Returns true when the service's containers match the file, and false after a rollback to what they were
 * before.
 */
const isAsApplied = ({ spec }: ServiceInfo, change: ServiceChange | undefined): boolean => {
  const written = (template: ContainerSpec | undefined): string =>
    template === undefined ? "" : JSON.stringify([containerFields(template), template.imageDigest]);
  return written(spec?.template) === written(change?.after?.template);
};

const changesAnything = ({ action, volumes }: ServiceChange): boolean =>
  action !== "none" || volumes.length > 0;

const summary = (info: ServiceInfo): string =>
  `${info.name} is ${info.state} at revision ${info.revision}: ${info.available} of ${info.spec?.replicas ?? 0} available`;

function show(changes: readonly ServiceChange[], format: OutputFormat): void {
  if (format === "json") printJson(changes.map(changeDocument));
  else for (const line of changes.flatMap(changeLines)) say(line);
}

/** Reads the file. If it has errors, prints them with their positions on standard error and throws. */
async function load(file: string): Promise<Manifest> {
  const name = inputName(file);
  const manifest = readManifest(name, await readText(file, MAX_MANIFEST_BYTES));
  const { problems } = manifest.source;
  if (problems.length === 0) return manifest;
  remark(manifest.source.describe().join("\n"));
  throw new ExitWith(
    EXIT.usage,
    `${name} has ${problems.length === 1 ? "an error" : `${problems.length} errors`}; nothing was changed`,
  );
}

/**
 * Asks the API what would change. If it refuses a service, the error names the service's line in the file.
 */
async function planned(api: ApiClient, { services, source }: Manifest): Promise<ServiceChange[]> {
  const request = (those: Manifest["services"]) => ({
    services: those.map(({ spec }) => ({ spec, expectedVersion: undefined })),
    dryRun: true,
  });
  try {
    const changes = (await api.call("applyServices", request(services))).services;
    for (const notice of changes.flatMap(({ notices }) => notices)) remark(`notice: ${notice}`);
    return changes;
  } catch (error) {
    if (!isCallFailure(error) || isUnreachable(error) || services.length === 0) throw error;
    for (const service of services) {
      try {
        await api.call("applyServices", request([service]));
      } catch (own) {
        if (isCallFailure(own) && own.code === error.code)
          own.details = `${source.name}:${own.details.startsWith("there is no image") ? service.imageLine : service.line}: ${own.details}`;
        throw own;
      }
    }
    throw error;
  }
}

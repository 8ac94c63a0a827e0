/** `down`, `app ls` and `app inspect`. */

import { existsSync } from "node:fs";
import { applicationKey, componentKey, isBind } from "../../../proto/contract/applications.ts";
import { isFullName } from "../../../proto/contract/full-names.ts";
import type { ApplicationInfo, ApplicationPartInfo } from "../../../proto/gen/godwit/v1/application.ts";
import { GodwitError } from "../../../shared/error.ts";
import { doomedOf, findApplication, takeDown } from "../../application/down.ts";
import { describeFindings } from "../../application/findings.ts";
import type { ReadOptions } from "../../application/input.ts";
import { EMPTY_APPLICATION } from "../../application/model.ts";
import { readApplication } from "../../application/read.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { type Column, type OutputFormat, printFields, printJson, printList } from "../output.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { timeOrNull } from "../../text/words.ts";
import { removeComponents, type RemovingOptions } from "./remove-components.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface DownOptions extends Options, RemovingOptions {
  readonly reading: ReadOptions;
  /** The paths that were given with -f. */
  readonly file?: readonly string[];
  readonly volumes: boolean;
  readonly dryRun: boolean;
}

const row = ({ changedAtMs, createdAtMs, ...rest }: ApplicationInfo) => ({
  ...rest,
  ...{ createdAt: timeOrNull(createdAtMs), changedAt: timeOrNull(changedAtMs) },
});

const countOf = (title: string, kind: string): Column<ApplicationInfo> => ({
  title,
  cell: ({ parts }) => String(parts.filter((one) => one.kind === kind).length),
  right: true,
});

const COLUMNS: Column<ApplicationInfo>[] = [
  { title: "NAME", cell: ({ name }) => name },
  { title: "PROJECT", cell: ({ project }) => project },
  { title: "STATE", cell: ({ state }) => state },
  countOf("SERVICES", "service"),
  countOf("JOBS", "job"),
  countOf("VOLUMES", "volume"),
  { title: "CHANGED", cell: ({ changedAtMs }) => formatAge(Date.now() - changedAtMs), right: true },
  { title: "MESSAGE", cell: ({ message }) => message },
];

const COMPONENT_COLUMNS: Column<ApplicationPartInfo>[] = (["kind", "name", "state", "message"] as const).map(
  (key) => ({ title: key.toUpperCase(), cell: (component) => component[key] }),
);

export async function list(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  await printList(options.output, (await api.call("listApplications", {})).applications, COLUMNS, row);
}

export async function inspect(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectApplication", { name, project: "" });
  if (options.output === "json") return printJson(row(info));
  await printFields([
    ["name", info.name],
    ["project", info.project],
    ["state", info.state],
    ["version", String(info.version)],
    ["changed", `${formatAge(Date.now() - info.changedAtMs)} ago`],
  ]);
  process.stdout.write("\n");
  await printList(options.output, info.parts, COMPONENT_COLUMNS, () => undefined);
}

/** Only the files' name and project count, so other mistakes, such as a secret's variable that is not set, do not matter. */
async function findByFiles(
  api: ApiClient,
  paths: readonly string[],
  reading: ReadOptions,
): Promise<ApplicationInfo> {
  const { application, mistakes } = await readApplication(paths, reading);
  const isAboutName = mistakes.some(({ excerpt = "" }) => /^["']?(name|application|project)\b/.test(excerpt));
  if (mistakes.length === 0 || (application.name !== undefined && !isAboutName))
    return await findApplication(api, application);
  remark(describeFindings(mistakes).join("\n"));
  throw new ExitWith(EXIT.usage, "the files do not say which application they are: give its name instead");
}

/** A single word may be an application's name, a folder, or both. It must not stand for two applications. */
async function find(
  api: ApiClient,
  given: readonly string[],
  options: DownOptions,
): Promise<ApplicationInfo> {
  const { file = [], reading } = options;
  const [name = "", second] = given;
  if (second !== undefined || file.length > 0 || !isFullName(name) || /\.(ya?ml|json)$/.test(name))
    return await findByFiles(api, given, reading);
  const byName = () => api.call("inspectApplication", { name, project: reading.project ?? "" });
  if (!existsSync(name)) return await byName();
  const { applications } = await api.call("listApplications", {});
  if (!applications.some((one) => [one.name, applicationKey(one)].includes(name)))
    return await findByFiles(api, given, reading);
  const named = await byName();
  const { application } = await readApplication(given, reading).catch((error: unknown) => {
    // If the folder holds no application, the word is not ambiguous.
    if (error instanceof GodwitError) return { application: EMPTY_APPLICATION };
    throw error;
  });
  const { name: other = named.name, project = named.project } = application;
  if (other === named.name && project === named.project) return named;
  throw new ExitWith(
    EXIT.usage,
    `${name} is an application, and a folder with another one: say ${applicationKey(named)} or ./${name}`,
  );
}

export async function down(given: readonly string[], options: DownOptions): Promise<void> {
  if (options.volumes && options.detach)
    throw new ExitWith(EXIT.usage, "--volumes has to wait for the containers: leave out --detach");
  using api = await connectApi(options.api);
  const info = await find(api, given, options);
  const isJson = options.output === "json";
  const doomed = doomedOf(info, options.volumes);
  if (options.dryRun) {
    if (!isJson) for (const component of doomed) say(`- ${componentKey(component)}: removed`);
    if (options.volumes) remark("notice: the volumes of its services' replicas would be removed too");
  } else
    await removeComponents(options, "godwit down", (removal) =>
      takeDown(api, info, { ...removal, volumes: options.volumes }),
    );
  if (isJson) printJson(doomed.map(({ kind, name }) => ({ kind, name })));
  if (options.dryRun || options.detach) return;
  const { applications } = await api.call("listApplications", {});
  const kept = applications.find((one) => applicationKey(one) === applicationKey(info))?.parts ?? [];
  if (!isJson) say(`${info.name} is down`);
  const names = (ofBinds: boolean): string =>
    kept.flatMap((one) => (isBind(info, one) === ofBinds ? one.name : [])).join(", ");
  if (names(false) !== "")
    remark(
      `notice: its volumes stay (${names(false)}); 'godwit down --volumes ${applicationKey(info)}' removes them`,
    );
  if (names(true) !== "")
    remark(`notice: its mounted files and folders stay (${names(true)}); 'godwit volume rm' removes them`);
}

/** `ps` and `inspect`, which show containers. */

import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { inspectFields, listFields } from "../docker/fields.ts";
import { containerFilter } from "../docker/filters.ts";
import { type OutputFormat, printFields, printJson, printList, table } from "../output.ts";
import { say } from "../../local/say.ts";
import {
  containerColumns,
  containerDetail,
  containerFields,
  containerRow,
  hasEnded,
} from "../shape/container.ts";
import { compileTemplate } from "../template/render.ts";
import { connectApi } from "../../local/connect.ts";

interface ShowOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly format?: string;
}

export interface PsOptions extends ShowOptions {
  readonly node?: string;
  readonly project?: string;
  readonly all: boolean;
  readonly quiet: boolean;
  readonly filter: readonly string[];
}

type Printer = (containers: readonly ContainerInfo[]) => Promise<void> | void;

/** As in Docker, "\t" and "\n" stand for their characters, and "table" before the template aligns it at the tabs. */
function formatPrinter(format: string): Printer {
  const escapes: Record<string, string> = { "\\t": "\t", "\\n": "\n" };
  const template = format.replaceAll(/\{\{.*?\}\}|\\[tn]/gs, (one) => escapes[one] ?? one);
  const nowMs = Date.now();
  if (!/^table\s/.test(template)) {
    const fill = compileTemplate(template);
    return (containers) => containers.forEach((info) => say(fill(listFields(info, nowMs))));
  }
  const columns = template
    .replace(/^table\s+/, "")
    .split("\t")
    .map((cell) => {
      const fill = compileTemplate(cell);
      const title = (/\.(\w+)/.exec(cell)?.[1] ?? "").toUpperCase();
      return { title, cell: (info: ContainerInfo) => fill(listFields(info, nowMs)) };
    });
  return async (containers) => void process.stdout.write(await table(containers, columns, true));
}

function printerOf({ format = "table", output, quiet }: PsOptions): Printer {
  if (quiet) return (containers) => containers.forEach(({ id }) => say(id));
  if (format !== "table") return formatPrinter(format);
  return (containers) => printList(output, containers, containerColumns(Date.now()), containerRow);
}

export async function ps(options: PsOptions): Promise<void> {
  const { all, filter, format, project, quiet } = options;
  const [passes, print] = [containerFilter(filter), printerOf(options)];
  // Scripts from Docker take the output of -q and --format for the containers that run.
  const showsEnded =
    all || (!quiet && format === undefined) || filter.some((one) => /^(status|exited)=/.test(one));
  using api = await connectApi(options.api);
  const { containers } = await api.call("listContainers", { node: options.node ?? "" });
  await print(
    containers
      .filter(({ spec }) => project === undefined || projectOfSpec(spec) === project)
      .filter((info) => passes(info) && (showsEnded || !hasEnded(info) || info.restartInMs > 0)),
  );
}

export async function inspect(names: readonly string[], options: ShowOptions): Promise<void> {
  const fill = options.format === undefined ? undefined : compileTemplate(options.format);
  using api = await connectApi(options.api);
  const all: ContainerInfo[] = [];
  for (const nameOrId of names) all.push(await api.call("inspectContainer", { nameOrId, prefix: true }));
  if (fill !== undefined) return all.forEach((info) => say(fill(inspectFields(info))));
  const documents = all.map(containerDetail);
  if (options.output === "json") return printJson(all.length === 1 ? documents[0] : documents);
  for (const [at, info] of all.entries()) {
    if (at > 0) say("");
    await printFields(containerFields(info, Date.now()));
  }
}

/** Turns a plan into the lines of `diff`, and into its JSON. Neither ever has the value of a secret. Pure. */

import { isSameImage } from "../../proto/contract/image-name.ts";
import type { PartChange, SettingChange } from "../../proto/gen/godwit/v1/api.ts";
import { changeDocument, changeLines, jobChangeDocument, jobChangeLines } from "../manifest/compare.ts";
import type { Plan } from "./plan.ts";

const signOf = ({ after, before }: SettingChange): string => (before === "" ? "+" : after === "" ? "-" : "~");

const settingLine = (one: SettingChange): string =>
  `    ${signOf(one)} ${one.name}: ${[one.before, one.after].filter(Boolean).join(" → ")}`;

function headOf({ action, earlier, fill, kind, name, otherConfigs }: PartChange): string {
  if (earlier !== undefined) {
    const owners = [earlier, ...otherConfigs].map(({ container }) => container);
    const files = `what ${owners.join(" or ")} has at ${earlier.path}`;
    return action === "create"
      ? `+ ${kind} ${name}: new, with ${files}`
      : `~ ${kind} ${name}: replaced by ${files}`;
  }
  if (kind === "image") return `+ image ${name}: pulled`;
  if (action === "create") return `+ ${kind} ${name}: new${fill ? ", filled from this machine" : ""}`;
  if (fill !== undefined) return `~ ${kind} ${name}: filled again, because its import broke off`;
  return action === "none" ? `= ${kind} ${name}: no change` : `~ ${kind} ${name}: changed`;
}

const buildOf = (builds: Plan["builds"], { kind, name }: PartChange) =>
  builds.find((one) => kind === "image" && isSameImage(one.name, name));

function linesOf(change: PartChange, builds: Plan["builds"]): string[] {
  const build = buildOf(builds, change);
  if (build?.reason !== undefined) return [`~ image ${change.name}: built, because ${build.reason}`];
  if (build !== undefined)
    return [`+ image ${change.name}: ${build.pullsFirst ? "pulled, or else " : ""}built`];
  const { adopted, job, service, settings } = change;
  const ofWorkload = (service && changeLines(service)) ?? (job && jobChangeLines(job));
  const [head = "", ...rest] = ofWorkload ?? [headOf(change), ...settings.map(settingLine)];
  if (!adopted) return [head, ...rest];
  return [
    `~${head.slice(1).replace(/: (no change$)?/, (_, same) => (same ? ": adopted" : ": adopted, "))}`,
    ...rest,
  ];
}

const SHOWN_FILES = 50;

const filesOf = (sources: Plan["sources"], { kind, name }: PartChange) =>
  (sources.find((one) => kind === "volume" && one.name === name)?.edits ?? []).map(({ expected, file }) => ({
    sign: signOf({ name, before: expected, after: file.content }),
    path: `./${file.path.toString()}`,
  }));

const fileLines = (files: ReturnType<typeof filesOf>): string[] => [
  ...files
    .slice(0, SHOWN_FILES)
    .map(({ path, sign }) => `    ${sign} ${/\p{C}/u.test(path) ? JSON.stringify(path) : path}`),
  ...(files.length > SHOWN_FILES ? [`    and ${files.length - SHOWN_FILES} more, which -o json lists`] : []),
];

export const planLines = ({ builds, changes, firstRemovals, removals, renamed, sources }: Plan): string[] => [
  ...firstRemovals.map(({ kind, name }) => {
    const to = renamed.find(({ from }) => from === name)?.to;
    return `- ${kind} ${name}: removed first, because ${to ? `it is renamed to ${to}` : "a new service has its port or volume"}`;
  }),
  ...changes.flatMap((change) => [...linesOf(change, builds), ...fileLines(filesOf(sources, change))]),
  ...removals.map(({ kind, name }) => `- ${kind} ${name}: removed`),
];

function documentOf(change: PartChange): Record<string, unknown> {
  const { action, adopted, job, kind, name, service, settings } = change;
  const fields = settings.map((one) => ({
    ...{ sign: signOf(one), field: one.name },
    ...{ before: one.before || null, after: one.after || null },
  }));
  const ofWorkload = (service && changeDocument(service)) ?? (job && jobChangeDocument(job));
  return { ...(ofWorkload ?? { name, action, fields }), kind, ...(adopted && { adopted }) };
}

export const planDocument = ({
  builds,
  changes,
  firstRemovals,
  removals,
  sources,
}: Plan): Record<string, unknown>[] => [
  ...changes.map((change) => {
    const files = filesOf(sources, change);
    return {
      ...documentOf(change),
      ...(files.length > 0 && { files }),
      ...(buildOf(builds, change) && { built: true }),
    };
  }),
  ...[...firstRemovals, ...removals].map(({ kind, name }) => ({ name, action: "remove", fields: [], kind })),
];

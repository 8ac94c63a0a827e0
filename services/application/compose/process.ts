/** Reads what a service's containers run: their command, variables and health check. */

import { isLabelKey } from "../../../proto/contract/node-labels.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { parseEnvFile, parseRawEnvFile } from "./env-file.ts";
import { type Files, pathOf, readTextFile, whyMissing } from "./files.ts";
import { quoted, type Variables } from "../../yaml/source.ts";
import type { Section, Value } from "./section.ts";

/** Compose's interval and timeout of a health check are longer than Godwit's. */
const USUAL_HEALTH_MS = 30_000;

/** Splits a command as Compose does: with a shell's quotes, and only up to the first sign that would need a shell. */
function split(text: string, value: Value): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote: string | undefined;
  for (let at = 0; at < text.length; at += 1) {
    const sign = text.charAt(at);
    if (sign === "\\" && quote !== "'") word = (word ?? "") + text.charAt((at += 1));
    else if (sign === quote) quote = undefined;
    else if (quote === undefined && "\"'".includes(sign)) [quote, word] = [sign, word ?? ""];
    else if (quote === undefined && " \t\r\n".includes(sign)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (quote === undefined && ";&|<>".includes(sign)) {
      value.remark(`no shell runs this, so it ends before ${quoted(sign)}, as in Compose`);
      if (sign === ">" && /^\d/.test(word ?? "")) word = undefined;
      break;
    } else word = (word ?? "") + sign;
  }
  if (quote !== undefined) value.mistake("a quote is not closed");
  return word === undefined ? words : [...words, word];
}

function wordsOf(value: Value): string[] | undefined {
  if (value.tree?.kind === "text") return split(value.tree.text, value);
  return value.isGiven ? value.items().map((one) => one.text() ?? one.required()) : undefined;
}

export function commandOf(service: Section): Pick<ContainerSpec, "command" | "keepEntrypoint"> {
  const [given, command] = [wordsOf(service.get("entrypoint")), wordsOf(service.get("command"))];
  const entrypoint = given?.length === 1 && given[0] === "" ? [] : given;
  const words = [...(entrypoint ?? []), ...(command ?? [])];
  if (words.length === 0 && (entrypoint ?? command) !== undefined)
    service
      .get(entrypoint === undefined ? "command" : "entrypoint")
      .lose(
        "Godwit cannot drop a part of the image's command; write out what is to run",
        "the image's entrypoint and command run",
      );
  return { command: words, keepEntrypoint: entrypoint === undefined && words.length > 0 };
}

/** Reads the files that `env_file` or `label_file` names. Later ones win. */
function assignmentsIn(list: Value, files: Files): Variables {
  const found: Variables = new Map();
  for (const value of list.items()) {
    const long = (value.tree?.kind === "map" ? value : value.child(undefined)).section();
    const given = long.value.isGiven ? long.get("path") : value;
    const [path, isRequired] = [given.text() ?? given.required(), long.get("required").flag() !== false];
    const parse = long.get("format").choice({ raw: parseRawEnvFile }) ?? parseEnvFile;
    value.attempt(() => {
      const file = readTextFile(files, pathOf(files, value.origin, path));
      if (file !== undefined)
        parse(file, (name) => value.origin.file.variables.get(name), found, value.report);
      else if (isRequired) value.lose(whyMissing(files, path));
    });
  }
  return found;
}

export function environmentOf(service: Section, files: Files): Record<string, string> {
  const all = assignmentsIn(service.get("env_file"), files);
  for (const [name, value] of service.get("environment").entries()) {
    const text = value.isGiven ? value.text() : value.origin.file.variables.get(name);
    if (name === "" || name === "__proto__") value.mistake(`${quoted(name)} is not a name for a variable`);
    else if (text === undefined) all.delete(name);
    else all.set(name, text);
    value.report.spend(value.place, text?.length ?? 0);
  }
  return Object.fromEntries(all);
}

export interface Label {
  readonly text: string;
  /** Gives the position for remarks about the label. */
  readonly value: Value;
}

export function givenLabels(service: Section, files: Files): Map<string, Label> {
  const file = service.get("label_file");
  const all = new Map(
    Array.from(assignmentsIn(file, files), ([name, text]) => [name, { text, value: file }]),
  );
  for (const list of [service.within("deploy").get("labels"), service.get("labels")])
    for (const [name, value] of list.entries()) all.set(name, { text: value.text() ?? "", value });
  return all;
}

export function labelsOf(service: Section, files: Files): Record<string, string> {
  const all = Array.from(givenLabels(service, files), ([name, { text }]) => [name, text] as const);
  const labels = service.get("labels");
  const isKept = ([name]: readonly [string, string]): boolean =>
    isLabelKey(name) ||
    (labels.remark(`${quoted(name)} is left out, because no label can have that name`) ?? false);
  return Object.fromEntries(all.filter(isKept));
}

export function healthOf(check: Section): Partial<Pick<ContainerSpec, "health" | "noHealthcheck">> {
  const test = check.get("test");
  const words = test.items().map((one) => one.text() ?? one.required());
  const [form, ...rest] = test.tree?.kind === "text" ? ["CMD-SHELL", ...words] : words;
  const [intervalMs, timeoutMs, startPeriodMs, startIntervalMs] = [
    "interval",
    "timeout",
    "start_period",
    "start_interval",
  ].map((key) => check.get(key).durationMs());
  const retries = check.get("retries").count();
  if (check.get("disable").flag() === true || form === "NONE") return { noHealthcheck: true };
  if (form === undefined) {
    if (intervalMs || timeoutMs || startPeriodMs || retries)
      check.value.lose(
        "Godwit cannot change the times of the image's check; add its test",
        "the image's times hold",
      );
    return {};
  }
  if ((form !== "CMD" && form !== "CMD-SHELL") || !rest[0])
    return test.mistake("expected a command after CMD or CMD-SHELL, or NONE") ?? {};
  if (startIntervalMs)
    check.get("start_interval").remark("ignored: checks use 'interval' during the start period too");
  return {
    health: {
      probe: { $case: "command", value: { arguments: form === "CMD" ? rest : ["/bin/sh", "-c", ...rest] } },
      intervalMs: intervalMs || USUAL_HEALTH_MS,
      timeoutMs: timeoutMs || USUAL_HEALTH_MS,
      retries: retries ?? 0,
      startPeriodMs: startPeriodMs ?? 0,
    },
  };
}

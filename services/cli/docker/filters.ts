/** The filters of `ps`. Pure. */

import { shortName } from "../../../proto/contract/full-names.ts";
import { shortestImageName } from "../../../proto/contract/image-name.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../../shared/error.ts";
import { hasEnded } from "../shape/container.ts";
import { networksOf, statusOf } from "./fields.ts";
import { listOf } from "../../../shared/text/shorten.ts";

type Test = (info: ContainerInfo) => boolean;

const invalid = (why: string): GodwitError => new GodwitError("invalid", `invalid --filter: ${why}`);

function oneOf(value: string, words: string): string {
  if (words.split(" ").includes(value)) return value;
  throw invalid(`unknown value ${JSON.stringify(value)}; use ${listOf(words.split(" "))}`);
}

function patternOf(value: string): RegExp {
  try {
    // Docker's names begin with a slash, so people write "^/web$".
    return new RegExp(value.replace(/^\^\//, "^"));
  } catch {
    throw invalid(`${JSON.stringify(value)} is not a regular expression`);
  }
}

function numberOf(value: string): number {
  if (!/^\d{1,5}$/.test(value)) throw invalid(`${JSON.stringify(value)} is not a number`);
  return Number(value);
}

/** A name may be given without its project. */
const isCalled = (name: string, value: string): boolean => name === value || shortName(name) === value;

const STATES =
  "created running paused restarting exited dead removing pending starting migrating frozen asleep stopping stopped failed lost";

const FILTERS: Readonly<Record<string, (value: string) => Test>> = {
  name: (value) => {
    const pattern = patternOf(value);
    return ({ spec }) => pattern.test(spec?.name ?? "");
  },
  id: (value) => (info) => info.id.startsWith(value),
  label: (value) => (info) =>
    Object.entries(info.spec?.labels ?? {}).some(([key, one]) => value === key || value === `${key}=${one}`),
  status: (value) => {
    const state = oneOf(value, STATES);
    // Scripts remove what has "exited", so that leaves out containers that are about to restart.
    return (info) => statusOf(info) === state || (info.state === state && state !== "exited");
  },
  exited: (value) => {
    const code = numberOf(value);
    return (info) => hasEnded(info) && info.exitCode === code;
  },
  health: (value) => {
    const health = oneOf(value, "starting healthy unhealthy none");
    return (info) => (info.health || "none") === health;
  },
  ancestor: (value) => (info) =>
    [value, value.toLowerCase()].map(shortestImageName).includes(shortestImageName(info.spec?.image ?? "")) ||
    info.spec?.imageDigest === value,
  volume: (value) => (info) =>
    (info.spec?.volumes ?? []).some(({ name, path }) => isCalled(name, value) || path === value),
  network: (value) => (info) => [...networksOf(info).keys()].some((name) => isCalled(name, value)),
  publish: (value) => {
    const port = numberOf(value);
    return ({ spec }) =>
      (spec?.ports ?? []).some(
        ({ hostPort, lastHostPort = hostPort }) => port >= hostPort && port <= lastHostPort,
      );
  },
  node: (value) => (info) => info.node === value,
  service: (value) => (info) => isCalled(info.service, value),
};

/** A container must pass all labels, and one filter of each other key. */
export function containerFilter(filters: readonly string[]): Test {
  const tests = filters.map((text) => {
    const [, key = "", value = ""] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    const make = Object.hasOwn(FILTERS, key) ? FILTERS[key] : undefined;
    if (make === undefined)
      throw invalid(`${JSON.stringify(text)} is not KEY=VALUE with the key ${listOf(Object.keys(FILTERS))}`);
    return { group: key === "label" ? text : key, test: make(value) };
  });
  const groups = [...Map.groupBy(tests, ({ group }) => group).values()];
  return (info) => groups.every((group) => group.some(({ test }) => test(info)));
}

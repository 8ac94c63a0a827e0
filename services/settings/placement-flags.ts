/** Parses placement rules as people write them. Pure. */

import type { Constraint, LabelMatch, PublishedPort } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";

/** Adds a constraint such as "zone=a" or "zone!=a" to the earlier ones. */
export function addConstraint(text: string, before: readonly Constraint[]): Constraint[] {
  const [, key, sign, value] = /^([^=!]+)(!?=)(.*)$/s.exec(text) ?? [];
  if (key === undefined || value === undefined)
    throw new GodwitError(
      "invalid",
      `invalid constraint ${JSON.stringify(text)}; use NAME=VALUE or NAME!=VALUE`,
    );
  return [...before, { key, value, unequal: sign === "!=" }];
}

/** Adds a label match such as "app=web" to the earlier ones. */
export function addMatch(text: string, before: readonly LabelMatch[]): LabelMatch[] {
  const at = text.indexOf("=");
  if (at < 1) throw new GodwitError("invalid", `invalid label ${JSON.stringify(text)}; use NAME=VALUE`);
  return [...before, { key: text.slice(0, at), value: text.slice(at + 1) }];
}

const PORT =
  /^(?:(\d+\.\d+\.\d+\.\d+):)?(\d{1,5})(?:-(\d{1,5}))?(?::(\d{1,5})(?:-(\d{1,5}))?)?(?:\/(tcp|udp))?$/;

/** Adds a published port such as "8080:80", "192.0.2.1:53:53/udp" or "10000-12000" to the earlier ones. */
export function addPort(text: string, before: readonly PublishedPort[]): PublishedPort[] {
  const [, hostAddress, host, lastHost, container, lastContainer, protocol = "tcp"] =
    PORT.exec(text.trim().toLowerCase()) ?? [];
  const wrong = (why: string): GodwitError =>
    new GodwitError("invalid", `invalid port ${JSON.stringify(text)}; ${why}`);
  if (host === undefined || (container ?? lastHost) === undefined)
    throw wrong("use HOST:CONTAINER or HOST:CONTAINER/udp, such as 8080:80");
  const more = Number(lastHost ?? host) - Number(host);
  if (container !== undefined && Number(lastContainer ?? container) - Number(container) !== more)
    throw wrong("both sides must have the same number of ports");
  const port = { hostPort: Number(host), containerPort: Number(container ?? host), protocol };
  return [
    ...before,
    {
      ...port,
      ...(more === 0 ? {} : { lastHostPort: Number(lastHost) }),
      ...(hostAddress === undefined || hostAddress === "0.0.0.0" ? {} : { hostAddress }),
    },
  ];
}

/** Parses changes of labels: "zone=a" sets one, "zone-" removes it. */
export function parseLabelChanges(words: readonly string[]): {
  set: { [key: string]: string };
  remove: string[];
} {
  const set: { [key: string]: string } = {};
  const remove: string[] = [];
  for (const word of words) {
    const at = word.indexOf("=");
    if (at > 0) set[word.slice(0, at)] = word.slice(at + 1);
    else if (at < 0 && word.length > 1 && word.endsWith("-")) remove.push(word.slice(0, -1));
    else
      throw new GodwitError(
        "invalid",
        `invalid label ${JSON.stringify(word)}; use NAME=VALUE to set one or NAME- to remove it`,
      );
  }
  return { set, remove };
}

/** Parses a whole number, which may be negative. */
export function parsePriority(text: string): number {
  const priority = Number(text);
  if (!/^-?[0-9]+$/.test(text.trim()) || !Number.isSafeInteger(priority))
    throw new GodwitError("invalid", `invalid priority ${JSON.stringify(text)}; use a whole number`);
  return priority;
}

/** Parses and formats placement rules and ports as people write them. Pure. */

import type { Constraint, LabelMatch, PublishedPort } from "../../gen/godwit/v1/spec.ts";
import { type GodwitError, malformed } from "../../../shared/error.ts";
import { rangeText } from "../../contract/port-range.ts";
import { invalid } from "../invalid.ts";
import type { Assignments } from "./assignment.ts";

/** Parses a constraint such as "zone=a" or "zone!=a". */
export function parseConstraint(text: string): Constraint {
  const [, key, sign, value] = /^([^=!]+)(!?=)(.*)$/s.exec(text) ?? [];
  if (key === undefined || value === undefined)
    throw malformed("constraint", text, "NAME=VALUE or NAME!=VALUE");
  return { key, value, unequal: sign === "!=" };
}

/** Parses a label match such as "app=web". */
export function parseMatch(text: string): LabelMatch {
  const at = text.indexOf("=");
  if (at < 1) throw malformed("label", text, "NAME=VALUE");
  return { key: text.slice(0, at), value: text.slice(at + 1) };
}

const PORT =
  /^(?:(\d+\.\d+\.\d+\.\d+):)?(\d{1,5})(?:-(\d{1,5}))?(?::(\d{1,5})(?:-(\d{1,5}))?)?(?:\/(tcp|udp))?$/;

/** Parses a published port such as "8080:80", "192.0.2.1:53:53/udp" or "10000-12000". */
export function parsePort(text: string): PublishedPort {
  const [, hostAddress, host, lastHost, container, lastContainer, protocol = "tcp"] =
    PORT.exec(text.trim().toLowerCase()) ?? [];
  const wrong = (why: string): GodwitError => invalid(`invalid port ${JSON.stringify(text)}; ${why}`);
  if (host === undefined || (container ?? lastHost) === undefined)
    throw wrong("use HOST:CONTAINER or HOST:CONTAINER/udp, such as 8080:80");
  const more = Number(lastHost ?? host) - Number(host);
  if (container !== undefined && Number(lastContainer ?? container) - Number(container) !== more)
    throw wrong("both sides must have the same number of ports");
  return {
    hostPort: Number(host),
    containerPort: Number(container ?? host),
    protocol,
    ...(more === 0 ? {} : { lastHostPort: Number(lastHost) }),
    ...(hostAddress === undefined || hostAddress === "0.0.0.0" ? {} : { hostAddress }),
  };
}

export const constraintText = ({ key, unequal, value }: Constraint): string =>
  `${key}${unequal ? "!=" : "="}${value}`;
export const matchText = ({ key, value }: LabelMatch): string => `${key}=${value}`;
export const portText = (port: PublishedPort): string => {
  const { containerPort, hostAddress, hostPort, protocol } = port;
  const sides = [hostAddress, rangeText(hostPort, port), rangeText(containerPort, port)];
  return `${sides.filter(Boolean).join(":")}${protocol === "udp" ? "/udp" : ""}`;
};

/** Parses changes of labels: "zone=a" sets one, "zone-" removes it. */
export function parseLabelChanges(words: readonly string[]): { set: Assignments; remove: string[] } {
  const set: Assignments = {};
  const remove: string[] = [];
  for (const word of words) {
    const at = word.indexOf("=");
    if (at > 0) set[word.slice(0, at)] = word.slice(at + 1);
    else if (at < 0 && word.length > 1 && word.endsWith("-")) remove.push(word.slice(0, -1));
    else throw malformed("label", word, "NAME=VALUE to set one or NAME- to remove it");
  }
  return { set, remove };
}

/** Parses a whole number, which may be negative. */
export function parsePriority(text: string): number {
  const priority = Number(text);
  if (!/^-?[0-9]+$/.test(text.trim()) || !Number.isSafeInteger(priority))
    throw malformed("priority", text, "a whole number");
  return priority;
}

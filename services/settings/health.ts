/** A container's health check. */

import { GodwitError } from "../../shared/error.ts";
import { MAX_PORT } from "../../proto/contract/limits.ts";
import type { HealthCheck, HttpProbe } from "../../proto/gen/godwit/v1/spec.ts";
import type { MapReader } from "../manifest/reader.ts";
import { parseCount, parseDurationMs } from "../text/quantity.ts";
import { flag, flagsOf, fromKeys, key, oneOf, sectionOf, type Field, type Key, type Table } from "./field.ts";
import { durationKey } from "./keys.ts";
import { unlessZero } from "./plain.ts";

type Probe = HealthCheck["probe"];

/** Returns the command that runs a text in a shell. */
const shellCommand = (text: string): string[] => ["/bin/sh", "-c", text];
const commandProbe = (words: string[]): Probe => ({ $case: "command", value: { arguments: words } });

const port = (text: string): number => {
  const value = parseCount(text, "port", 1);
  if (value > MAX_PORT) throw new GodwitError("invalid", `invalid port "${text}"; use 1 to ${MAX_PORT}`);
  return value;
};
/** Parses "8080" or "8080/health". */
const httpProbe = (text: string): HttpProbe => {
  const at = text.indexOf("/");
  return { port: port(at < 0 ? text : text.slice(0, at)), path: at < 0 ? "/" : text.slice(at) };
};

const PROBES = ["command", "tcp", "http"] as const;

/** Three keys of which one must be given. */
const probeKeys: Key<Probe> = {
  names: PROBES,
  read: (map: MapReader) => {
    const command = map.textOrTexts("command", "a command for a shell, or a list of words");
    const tcpPort = map.count("tcp", "a port", 1, MAX_PORT);
    const http = map.within("http", "a port and a path", (inner) => {
      inner.require("port", "the port to check");
      return {
        port: inner.count("port", "a port", 1, MAX_PORT) ?? 0,
        path: inner.text("path", "a path such as /health") ?? "/",
      };
    });
    const given = PROBES.filter((name) => map.has(name));
    const [, second] = given;
    if (second !== undefined) map.report(second, `give only one of ${PROBES.join(", ")}`);
    if (given.length === 0) map.require("command", "how health is checked; or give tcp or http");
    if (command !== undefined)
      return commandProbe(typeof command === "string" ? shellCommand(command) : command);
    return http === undefined ? { $case: "tcpPort", value: tcpPort ?? 0 } : { $case: "http", value: http };
  },
  write: (probe) => {
    const words = probe?.$case === "command" ? probe.value.arguments : [];
    const isShell = words.length === 3 && words[0] === "/bin/sh" && words[1] === "-c";
    return {
      command: words.length === 0 ? undefined : isShell ? words[2] : words,
      tcp: probe?.$case === "tcpPort" ? probe.value : undefined,
      http: probe?.$case === "http" ? { port: probe.value.port, path: probe.value.path } : undefined,
    };
  },
};

const HEALTH: Table<HealthCheck> = {
  probe: {
    flag: oneOf<Probe>(
      flag("--health-cmd <command>", "healthy if this shell command exits with 0 in the container", (text) =>
        commandProbe(shellCommand(text)),
      ),
      flag("--health-tcp <port>", "healthy if this port of the container accepts connections", (text) => ({
        $case: "tcpPort",
        value: port(text),
      })),
      flag("--health-http <port[/path]>", "healthy if this path answers with status 200 to 399", (text) => ({
        $case: "http",
        value: httpProbe(text),
      })),
    ),
    key: probeKeys,
    absent: undefined,
  },
  intervalMs: {
    flag: flag("--health-interval <duration>", "time between checks (default 10s)", parseDurationMs),
    key: durationKey("interval"),
    absent: 0,
  },
  timeoutMs: {
    flag: flag(
      "--health-timeout <duration>",
      "a check that takes longer fails (default 5s)",
      parseDurationMs,
    ),
    key: durationKey("timeout"),
    absent: 0,
  },
  retries: {
    flag: flag(
      "--health-retries <number>",
      "restart the container after this many failures in a row (default 3)",
      (text) => parseCount(text, "number of failures", 1),
    ),
    key: key("retries", (map, name) => map.count(name, "a number of failures", 1, 1_000), unlessZero),
    absent: 0,
  },
  startPeriodMs: {
    flag: flag(
      "--health-start-period <duration>",
      "ignore failures for this long after a start, such as 30s",
      parseDurationMs,
    ),
    key: durationKey("startPeriod"),
    absent: 0,
  },
};

/** @throws GodwitError if the flags say how often to check, but not what. */
const checked = ({ probe, ...terms }: HealthCheck): HealthCheck | undefined => {
  if (probe !== undefined) return { probe, ...terms };
  if (Object.values(terms).some((value) => value !== 0))
    throw new GodwitError(
      "invalid",
      "no health check given; add --health-cmd, --health-tcp or --health-http",
    );
  return undefined;
};

export const health: Field<HealthCheck | undefined> = {
  flag: flagsOf(HEALTH, checked),
  key: key(
    "health",
    (map, name) =>
      map.within(name, "a mapping with command, tcp or http", (inner) => fromKeys(HEALTH, inner)),
    (check) => (check === undefined ? undefined : sectionOf(HEALTH, check)),
  ),
  absent: undefined,
};

/** A container's health check. */

import { parseCount } from "../../../shared/text/quantity.ts";
import { LONGEST_LIST, MAX_PORT } from "../../contract/limits.ts";
import { HealthCheck, type HttpProbe } from "../../gen/godwit/v1/spec.ts";
import { bareFlag, flag, oneOf } from "../flag.ts";
import { inMs, NO_UPDATE } from "../forms.ts";
import { invalid, quoted } from "../invalid.ts";
import { type Key, key } from "../key.ts";
import { unlessZero } from "../plain.ts";
import { AT_RESTART, type Settings, type Table } from "../setting.ts";
import { flagsOf, fromKeys, sectionOf } from "../table.ts";
import { checkString } from "./program.ts";

const MIN_HEALTH_INTERVAL_MS = 100;
const MAX_HEALTH_MS = 86_400_000;
const MAX_HEALTH_RETRIES = 1_000;

type Probe = NonNullable<HealthCheck["probe"]>;

/** Returns the command that runs a text in a shell. */
const shellCommand = (text: string): string[] => ["/bin/sh", "-c", text];
const commandProbe = (words: string[]): Probe => ({ $case: "command", value: { arguments: words } });

const port = (text: string): number => {
  const value = parseCount(text, "port", 1);
  if (value > MAX_PORT) throw invalid(`invalid port "${text}"; use 1 to ${MAX_PORT}`);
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
  read: (map) => {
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
    const words = probe.$case === "command" ? probe.value.arguments : [];
    const isShell = words.length === 3 && words[0] === "/bin/sh" && words[1] === "-c";
    return {
      command: words.length === 0 ? undefined : isShell ? words[2] : words,
      tcp: probe.$case === "tcpPort" ? probe.value : undefined,
      http: probe.$case === "http" ? { port: probe.value.port, path: probe.value.path } : undefined,
    };
  },
};

const CHECK: Table<HealthCheck> = {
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
  },
  intervalMs: inMs("--health-interval <duration>", "time between checks (default 10s)", "interval"),
  timeoutMs: inMs("--health-timeout <duration>", "a check that takes longer fails (default 5s)", "timeout"),
  retries: {
    flag: flag(
      "--health-retries <number>",
      "restart the container after this many failures in a row (default 3)",
      (text) => parseCount(text, "number of failures", 1),
    ),
    key: key(
      "retries",
      (map, name) => map.count(name, "a number of failures", 1, MAX_HEALTH_RETRIES),
      unlessZero,
    ),
  },
  startPeriodMs: inMs(
    "--health-start-period <duration>",
    "ignore failures for this long after a start, such as 30s",
    "startPeriod",
  ),
};

/** @throws GodwitError if the flags say how often to check, but not what. */
const checked = ({ probe, ...terms }: Partial<HealthCheck>): HealthCheck | undefined => {
  if (probe !== undefined) return HealthCheck.create({ probe, ...terms });
  if (Object.values(terms).some((value) => value !== 0))
    throw invalid("no health check given; add --health-cmd, --health-tcp or --health-http");
  return undefined;
};

const checkPort = (port: number): void => {
  if (!Number.isInteger(port) || port < 1 || port > MAX_PORT)
    throw invalid(`${port} is not a port number for a health check: use 1 to ${MAX_PORT}`);
};

const checkHealth = ({ probe, intervalMs, startPeriodMs, timeoutMs, retries }: HealthCheck): void => {
  switch (probe?.$case) {
    case undefined:
      throw invalid(
        "the health check does not say what to check: give it a command, a TCP port or an HTTP path",
      );
    case "command":
      if (probe.value.arguments.length === 0 || probe.value.arguments[0] === "")
        throw invalid("the health check has no command");
      if (probe.value.arguments.length > LONGEST_LIST)
        throw invalid(`the command of the health check has more than ${LONGEST_LIST} arguments`);
      for (const argument of probe.value.arguments) checkString(argument, "an argument of the health check");
      break;
    case "tcpPort":
      checkPort(probe.value);
      break;
    case "http":
      checkPort(probe.value.port);
      if (!/^\/[\x21-\x7e]{0,1023}$/.test(probe.value.path))
        throw invalid(
          `${quoted(probe.value.path)} is not a valid path for a health check: use "/" and printable ASCII, at most 1,024 characters`,
        );
      break;
  }
  if (intervalMs !== 0 && intervalMs < MIN_HEALTH_INTERVAL_MS)
    throw invalid(
      `a health check every ${intervalMs} ms is too often: use at least ${MIN_HEALTH_INTERVAL_MS} ms`,
    );
  for (const [what, ms] of Object.entries({ interval: intervalMs, timeout: timeoutMs, start: startPeriodMs }))
    if (ms > MAX_HEALTH_MS) throw invalid(`the health check's ${what} of ${ms} ms is longer than a day`);
  if (retries > MAX_HEALTH_RETRIES)
    throw invalid(`the health check's ${retries} retries are more than ${MAX_HEALTH_RETRIES}`);
};

export const HEALTH = {
  health: {
    members: CHECK,
    flag: flagsOf(CHECK, checked),
    key: key(
      "health",
      (map, name) =>
        map.within(name, "a mapping with command, tcp or http", (inner) => checked(fromKeys(CHECK, inner))),
      (given) => sectionOf(CHECK, given),
    ),
    meaning: "its health check, with one of `command`, `tcp` and `http`",
    change: AT_RESTART,
    check: checkHealth,
    json: (given) => ({ health: sectionOf(CHECK, given) ?? null }),
  },
  keepUnhealthy: {
    flag: bareFlag("--keep-unhealthy", "do not restart it when its health check fails", true),
    key: key<boolean>("keepUnhealthy", (map, name) => map.flag(name) || undefined, Boolean),
    update: NO_UPDATE,
    change: AT_RESTART,
    json: (isOn = false) => ({ keepUnhealthy: isOn }),
  },
} satisfies Partial<Settings>;

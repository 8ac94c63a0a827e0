/**
 * Fuzzes arguments of the command line with a certain form, such as sizes, durations and ports. The first
 * byte decides which.
 */

import { signalNumber } from "../../../shared/linux/signals.ts";
import { isWithin, parseWindow } from "../../../scheduler/model/maintenance-window.ts";
import { apiAddress } from "../../../services/client/address.ts";
import { addAssignment } from "../../../proto/settings/parse/assignment.ts";
import { commandWords } from "../../../services/cli/command-words.ts";
import {
  parseConstraint,
  parseMatch,
  parsePort,
  parseLabelChanges,
  parsePriority,
  constraintText,
  matchText,
  portText,
} from "../../../proto/settings/parse/placement.ts";
import {
  formatAge,
  formatBytes,
  formatCpus,
  formatDuration,
  parseBytes,
  parseCount,
  parseCpuMillis,
  parseDurationMs,
  parseKey,
  parseRate,
  parseSinceMs,
} from "../../../shared/text/quantity.ts";
import { durationText } from "../../../proto/settings/plain.ts";
import { holds, readOrRefuse, sameText, type Target } from "../target.ts";

const whole = (value: number): number => {
  holds(Number.isSafeInteger(value) && value >= 0, "a quantity is a whole number");
  return value;
};

const READERS: readonly ((text: string) => void)[] = [
  (text) => {
    const bytes = whole(parseBytes(text));
    holds(parseBytes(String(bytes)) === bytes, "bytes are read as they are written");
    formatBytes(bytes);
  },
  (text) => {
    const ms = whole(parseDurationMs(text));
    holds(parseDurationMs(durationText(ms) ?? "0s") === ms, "a duration is read as it is written");
    formatDuration(ms);
    formatAge(ms);
  },
  (text) => void whole(parseRate(text)),
  (text) => {
    const millis = whole(parseCpuMillis(text));
    holds(parseCpuMillis(formatCpus(millis)) === millis, "cpus are read as they are written");
  },
  (text) => void whole(parseCount(text, "number")),
  (text) => holds(parseKey(text).length === 32, "a key has 32 bytes"),
  (text) => holds(Number.isFinite(parseSinceMs(text, 1_700_000_000_000)), "a time is one"),
  (text) => {
    const one = parseConstraint(text);
    sameText(parseConstraint(constraintText(one)), one, "a constraint stays one");
  },
  (text) => {
    const one = parseMatch(text);
    sameText(parseMatch(matchText(one)), one, "a label stays one");
  },
  (text) => {
    const one = parsePort(text);
    sameText(parsePort(portText(one)), one, "a port stays one");
  },
  (text) => void parsePriority(text),
  (text) => void parseLabelChanges(text.split(" ")),
  (text) => void addAssignment(text, {}, "label"),
  (text) => holds(commandWords(text).length > 0, "a command has words"),
  (text) => {
    const window = parseWindow(text);
    isWithin([text], 1_700_000_000_000);
    if (window !== undefined) holds(window.days.size > 0, "a window has days");
  },
  (text) => {
    const number = signalNumber(text);
    holds(number === undefined || (number >= 1 && number <= 64), "a signal has a number of the kernel's");
  },
  (text) => void apiAddress(text, {}),
];

const EXAMPLES: readonly (readonly string[])[] = [
  ["256m", "1.5g", "4096", "512KiB"],
  ["300ms", "1h30m", "45s", "1.5d"],
  ["20m", "100mbit", "10MiB/s"],
  ["0.5", "250m", "2"],
  ["17"],
  ["A".repeat(43)],
  ["2026-01-31T12:00:00Z", "10m"],
  ["zone!=a", "node.name=n*"],
  ["app=web"],
  ["8080:80", "5353:53/udp"],
  ["-5"],
  ["zone=a zone-"],
  ["A=b=c"],
  ["ssh \"my host\" 'a b' c\\ d"],
  ["Mon-Fri,sun 22:00-06:00", "daily 00:00-24:00"],
  ["SIGRTMIN+3", "9", "int"],
  ["unix:/run/godwit/api.sock", "[::1]:7443", "127.0.0.1:80"],
];

export const target: Target = {
  check: (input) => {
    const read = READERS[(input[0] ?? 0) % READERS.length];
    readOrRefuse(() => read?.(input.toString("utf8", 1)));
  },
  seeds: () =>
    EXAMPLES.flatMap((texts, reader) =>
      texts.map((text) => Buffer.concat([Buffer.of(reader), Buffer.from(text)])),
    ),
};

/** Parses and formats sizes, durations and numbers of cpus. Pure. */

import { GodwitError, malformed } from "../error.ts";

const SIZE_UNITS: { readonly [unit: string]: number } = {
  "": 1,
  b: 1,
  k: 2 ** 10,
  m: 2 ** 20,
  g: 2 ** 30,
  t: 2 ** 40,
};
const DURATION_UNITS: { readonly [unit: string]: number } = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Parses "256m", "1.5g", "4096" or "512KiB" to bytes. Units are binary: 1k is 1,024 bytes. */
export function parseBytes(text: string): number {
  const match = /^([0-9]+(?:\.[0-9]*)?|\.[0-9]+)\s*([bkmgt]?)(?:i?b)?$/.exec(text.trim().toLowerCase());
  const factor = SIZE_UNITS[match?.[2] ?? ""];
  const bytes = Math.round(Number(match?.[1]) * (factor ?? Number.NaN));
  if (match === null || !Number.isSafeInteger(bytes))
    throw malformed("size", text, "a number with a unit k, m, g or t, such as 256m or 1g");
  return bytes;
}

/** Parses "300ms", "2m", "1h30m", "5 s", "2 days" or "0" to milliseconds. */
export function parseDurationMs(text: string): number {
  const wanted = "a value such as 300ms, 45s, 2m or 1h30m";
  const plain = text
    .trim()
    .toLowerCase()
    .replace(/(?<![a-z])(?:(s)ec(?:ond)?|(m)in(?:ute)?|(h)(?:ou)?r|(d)ay)s?(?![a-z])/g, "$1$2$3$4");
  // Zero is the only number that needs no unit.
  if (/^0+$/.test(plain)) return 0;
  const parts = [...plain.matchAll(/([0-9]+(?:\.[0-9]*)?|\.[0-9]+)\s*(ms|s|m|h|d)\s*/gy)];
  if (parts.length === 0 || parts.map((part) => part[0]).join("") !== plain)
    throw malformed("duration", text, wanted);
  const ms = Math.round(
    parts.reduce((sum, part) => sum + Number(part[1]) * (DURATION_UNITS[part[2] ?? ""] ?? Number.NaN), 0),
  );
  if (!Number.isSafeInteger(ms)) throw malformed("duration", text, wanted);
  return ms;
}

/**
 * Parses a rate to bytes a second: "10m" and "10MiB/s" are binary units of bytes, "100mbit" decimal units of
 * bits.
 */
export function parseRate(text: string): number {
  const plain = text
    .trim()
    .toLowerCase()
    .replace(/(\/s|ps)$/, "");
  const bits = /^([0-9]+(?:\.[0-9]*)?|\.[0-9]+)\s*([kmgt]?)bit$/.exec(plain);
  const rate =
    bits === null
      ? parseBytesOr(plain, () => malformed("rate", text, RATE_FORM))
      : Math.round((Number(bits[1]) * 1000 ** ("kmgt".indexOf(bits[2] || " ") + 1)) / 8);
  if (!Number.isSafeInteger(rate) || rate < MIN_RATE) throw malformed("rate", text, RATE_FORM);
  return rate;
}
const MIN_RATE = 1024;
const RATE_FORM = "a value such as 20m (MiB per second) or 100mbit, at least 1k";

function parseBytesOr(text: string, failure: () => GodwitError): number {
  try {
    return parseBytes(text);
  } catch {
    throw failure();
  }
}

/** Parses a stream key in the form that messages show: 43 characters of base64url. */
export function parseKey(text: string): Buffer {
  const key = Buffer.from(text.trim(), "base64url");
  if (!/^[\w-]{43}$/.test(text.trim()) || key.length !== 32)
    throw malformed("stream key", text, "the 43 characters that the node's agent logs");
  return key;
}

/** Parses "0.5", "2" or "250m" to thousandths of a core. */
export function parseCpuMillis(text: string): number {
  const match = /^([0-9]+(?:\.[0-9]*)?|\.[0-9]+)\s*(m?)$/.exec(text.trim());
  const millis = Math.round(Number(match?.[1]) * (match?.[2] === "m" ? 1 : 1_000));
  if (match === null || millis >= 2 ** 32 || (millis === 0 && Number(match[1]) !== 0)) {
    throw malformed("number of cpus", text, "a value such as 0.5 or 2, at least 0.001");
  }
  return millis;
}

/**
 * Parses a whole number of at least `least`.
 * @param what Name of the value for the error, such as "number of lines".
 */
export function parseCount(text: string, what: string, least = 0): number {
  const count = Number(text);
  if (!/^[0-9]+$/.test(text.trim()) || !Number.isSafeInteger(count) || count < least || count > 2 ** 31 - 1) {
    throw malformed(what, text, `a whole number from ${least}`);
  }
  return count;
}

/** Parses an RFC 3339 time, seconds since 1970, or a duration before `nowMs`. Returns milliseconds since 1970. */
export function parseSinceMs(text: string, nowMs: number): number {
  if (/^[0-9]{4}-[0-9]{2}-[0-9]{2}/.test(text)) {
    const ms = Date.parse(text);
    if (!Number.isNaN(ms)) return ms;
  } else if (/^[0-9]{9,10}(\.[0-9]+)?$/.test(text)) {
    // A shorter number is more likely a duration without its unit.
    return Math.round(Number(text) * 1_000);
  } else if (/^[0-9.]+\s*[smhd]/i.test(text.trim())) {
    return nowMs - parseDurationMs(text);
  }
  throw malformed("time", text, "2026-01-31T12:00:00Z, or a duration such as 10m for how long ago");
}

/** Formats bytes with three digits at most: "0 B", "115 MiB", "1.2 GiB". */
export function formatBytes(bytes: number): string {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
  let value = bytes;
  let unit = 0;
  while (value >= 999.5 && unit < units.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${unit === 0 || value >= 99.95 ? Math.round(value) : Number(value.toFixed(1))} ${units[unit] ?? ""}`;
}

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"] as const;

/** Formats a size that a message compares with a limit, with up to one decimal: "1000 MiB", "115.5 GiB". */
export const formatFineBytes = (bytes: number): string => {
  let value = bytes;
  let unit = 0;
  while (Math.abs(value) >= 1024 && unit < UNITS.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return `${Number(value.toFixed(1))} ${UNITS[unit] ?? "B"}`;
};

/** Formats a duration as "87 ms", "1.2 s", "4m12s", "3h05m" or "2d04h". */
export function formatDuration(ms: number): string {
  if (ms < 0) return `-${formatDuration(-ms)}`;
  if (ms < 999.5) return `${ms < 9.95 && ms > 0 ? Number(ms.toFixed(1)) : Math.round(ms)} ms`;
  const seconds = ms / 1000;
  if (seconds < 59.95) return `${Number(seconds.toFixed(seconds < 9.95 ? 2 : 1))} s`;
  const whole = Math.round(seconds);
  const two = (n: number): string => String(n).padStart(2, "0");
  if (whole < 3600) return `${Math.floor(whole / 60)}m${two(whole % 60)}s`;
  if (whole < 86_400) return `${Math.floor(whole / 3600)}h${two(Math.floor((whole % 3600) / 60))}m`;
  return `${Math.floor(whole / 86_400)}d${two(Math.floor((whole % 86_400) / 3600))}h`;
}

/** Formats an age as the lists of containers show it: "12s", "4m", "3h", "2d". */
export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds}s`;
  if (seconds < 7_200) return `${Math.floor(seconds / 60)}m`;
  if (seconds < 172_800) return `${Math.floor(seconds / 3600)}h`;
  return `${Math.floor(seconds / 86_400)}d`;
}

export const formatCpus = (millis: number): string => String(millis / 1000);

export const parseSeconds = (text: string): number => Math.ceil(parseDurationMs(text) / 1_000);

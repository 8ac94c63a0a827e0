/** Parses limits as people write them. Pure. */

import type { SetDefaultLimitsRequest } from "../../proto/gen/godwit/v1/api.ts";
import { parseBytes, parseCount, parseRate } from "../text/quantity.ts";

export const NONE = "none";

/** Makes a parser that returns 0 for "none". */
const orNone =
  (parse: (text: string) => number) =>
  (text: string): number =>
    text.trim().toLowerCase() === NONE ? 0 : parse(text);

export const parseSizeOrNone = orNone(parseBytes);
export const parseProcesses = orNone((text) => parseCount(text, "number of processes"));
export const parseOpenFiles = orNone((text) => parseCount(text, "number of open files"));

/** As for other limits, 0 means none, too. */
export const parseRateOrNone = orNone((text) => (text === "0" ? 0 : parseRate(text)));
export const parseIops = orNone((text) => parseCount(text, "number of operations"));

export type MemoryDefault = Pick<SetDefaultLimitsRequest, "memoryBytes" | "memoryPercent">;

/** Parses "50%" (of the host's memory), a size, or "none". */
export const parseMemoryDefault = (text: string): MemoryDefault => {
  const [, percent] = /^([0-9]{1,3})\s*%$/.exec(text.trim()) ?? [];
  return percent === undefined ? { memoryBytes: parseSizeOrNone(text) } : { memoryPercent: Number(percent) };
};

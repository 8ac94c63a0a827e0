/** Parses limits as people write them. Pure. */

import type { SetDefaultLimitsRequest } from "../../gen/godwit/v1/api.ts";
import { parseBytes, parseCount } from "../../../shared/text/quantity.ts";

export const NONE = "none";
export const isNone = (text: string): boolean => text.trim().toLowerCase() === NONE;

/** Makes a parser that returns 0 for "none". */
export const orNone =
  (parse: (text: string) => number) =>
  (text: string): number =>
    isNone(text) ? 0 : parse(text);

export const parseSizeOrNone = orNone(parseBytes);
export const parseProcesses = orNone((text) => parseCount(text, "number of processes"));
export const parseOpenFiles = orNone((text) => parseCount(text, "number of open files"));

export type MemoryDefault = Pick<SetDefaultLimitsRequest, "memoryBytes" | "memoryPercent">;

/** Parses "50%" (of the host's memory), a size, or "none". */
export const parseMemoryDefault = (text: string): MemoryDefault => {
  const [, percent] = /^([0-9]{1,3})\s*%$/.exec(text.trim()) ?? [];
  return percent === undefined ? { memoryBytes: parseSizeOrNone(text) } : { memoryPercent: Number(percent) };
};

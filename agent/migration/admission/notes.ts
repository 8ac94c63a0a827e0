/** Checks what the other host's agent says about a container in addition to CRIU's dump. Pure. */

import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import type { ProcessSettings } from "../../criu/settings/settings.ts";
import { MAX_REMEMBERED_FILES } from "../inodes/remembered-files.ts";
import { refuse } from "../refusal.ts";

/** Name by which CRIU knows the container's output; see OutputPipes. Empty if the first process has closed it. */
const PIPE = /^(pipe:\[\d+\])?$/;
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export function checkDescription(description: CheckpointDescription): void {
  const { bootId, rememberedFiles, stderrPipe, stdoutPipe } = description;
  if (bootId !== undefined && !UUID.test(bootId)) refuse("its boot id is invalid");
  if (rememberedFiles.length > MAX_REMEMBERED_FILES) refuse("it lists too many inode numbers to correct");
  for (const pipe of [stdoutPipe, stderrPipe])
    if (!PIPE.test(pipe)) refuse(`its output goes to '${pipe}' instead of a pipe`);
}

const isNumber = (value: unknown, most: number, least = 0): boolean =>
  Number.isInteger(value) && Number(value) <= most && Number(value) >= least;
const isHex = (value: unknown, most: number): boolean =>
  typeof value === "string" && value.length <= most && /^[0-9a-f]+$/.test(value);

const MOST = 2 ** 32 - 1;
/** Enough for 8,192 CPUs, the most that Linux supports: each hexadecimal digit stands for four of them. */
const MAX_CPU_DIGITS = 2048;
/** ioprio_set(2) stores the class above these bits. Class 1 has priority over all other processes of the host. */
const CLASS_SHIFT = 13;
const REALTIME = 1;

type Rules<T> = { readonly [Name in keyof T]-?: (value: unknown) => boolean };

const OF_THREADS: Rules<ProcessSettings["threads"][number]["settings"]> = {
  cpus: (value) => isHex(value, MAX_CPU_DIGITS),
  ioPriority: (value) => isNumber(value, 0xffff) && Number(value) >> CLASS_SHIFT !== REALTIME,
  timerSlackNs: (value) => isNumber(value, Number.MAX_SAFE_INTEGER),
};
const OF_GROUP: Rules<ProcessSettings["threads"][number]> = {
  settings: (value) => isRecord(value, OF_THREADS),
  tids: (value) => Array.isArray(value) && value.every((tid) => isNumber(tid, MOST)),
};
const OF_PROCESS: Rules<ProcessSettings> = {
  pid: (value) => isNumber(value, MOST),
  personality: (value) => isNumber(value, MOST),
  coreFilter: (value) => isHex(value, 8),
  groupNice: (value) => isNumber(value, 19, -20),
  exitCode: (value) => isNumber(value, 0xffff),
  threads: (value) => Array.isArray(value) && value.every((group) => isRecord(group, OF_GROUP)),
};

const isRecord = <T>(value: unknown, rules: Rules<T>): boolean =>
  typeof value === "object" &&
  value !== null &&
  Object.entries(value).every(([name, part]) => Object.hasOwn(rules, name) && rules[name as keyof T](part));

export function checkSettings(settings: unknown): void {
  const areKnown = Array.isArray(settings) && settings.every((process) => isRecord(process, OF_PROCESS));
  if (!areKnown) refuse("invalid process settings");
}

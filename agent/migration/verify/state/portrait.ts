/**
 * Reads all that the kernel shows of a stopped container, for a verification. Nothing in this folder knows what a dump has, so a
 * state that CRIU or Godwit overlooks cannot hide here.
 */

import koffi from "koffi";

import { fairTurns } from "../../../../shared/async/fair-turns.ts";
import { parseMountinfo } from "../../../../shared/linux/mountinfo.ts";
import { innerId, listFolder, readLink, readText, threadsFrom } from "../../../../shared/linux/proc.ts";
import { withinIpc } from "../../../native/within-namespace.ts";
import { type DescriptorOptions, Descriptors } from "./descriptors.ts";
import { Facts, type Portrait } from "./facts.ts";
import { addProcess, addThread, addZombie, kernelRowsOf } from "./tasks.ts";

const semctl = koffi.load("libc.so.6").func("int semctl(int id, int number, int command, ...)");
const GETALL = 13;

export async function portray(
  initPid: number,
  options: DescriptorOptions,
  signal: AbortSignal,
): Promise<Portrait> {
  const turn = fairTurns(signal);
  const portrait: Portrait = {};
  const describe = (subject: string, fill: (facts: Facts) => void): void => {
    const facts = new Facts();
    fill(facts);
    portrait[subject] = facts.text;
  };
  const descriptors = new Descriptors(initPid, options);
  const mountNamespaces = new Set<string>();
  for (const [inner, pid] of processesBelow(initPid)) {
    const namespace = readLink(`/proc/${pid}/ns/mnt`);
    if (namespace === "") {
      describe(`ended process ${inner}`, (facts) => addZombie(facts, pid));
      continue;
    }
    if (!mountNamespaces.has(namespace))
      describe(`the mount namespace of process ${inner}`, (facts) => addMounts(facts, pid));
    mountNamespaces.add(namespace);
    const rows = kernelRowsOf(pid);
    describe(`process ${inner}`, (facts) => addProcess(facts, pid, rows.get(pid)));
    for (const tid of listFolder(`/proc/${pid}/task`).map(Number)) {
      describe(`thread ${innerId(pid, tid)}`, (facts) => addThread(facts, pid, tid, rows.get(tid)));
      await turn();
    }
    for (const number of listFolder(`/proc/${pid}/fd`)
      .map(Number)
      .sort((a, b) => a - b)) {
      const subject = `descriptor ${number} of process ${inner}`;
      describe(subject, (facts) => descriptors.add(facts, { pid, number, subject }));
      await turn();
    }
  }
  withinIpc(`/proc/${initPid}/ns/ipc`, () => {
    for (const kind of ["msg", "sem", "shm"])
      for (const row of tableOf(kind))
        describe(`the System V object ${kind} ${row[1]?.[1]}`, (facts) => addIpc(facts, new Map(row)));
  });
  return portrait;
}

/** Returns pairs of a pid inside the container and the host's, in the order of the first. Cgroups do not list ended processes. */
function processesBelow(initPid: number): (readonly [number, number])[] {
  const pids = new Set(threadsFrom(initPid).map(({ pid }) => pid));
  return Array.from(pids, (pid) => [innerId(pid, pid), pid] as const).sort(([a], [b]) => a - b);
}

/** Leaves out the masks in /proc and /sys, because the paths to mask differ between kernels. */
function addMounts(facts: Facts, pid: number): void {
  const lines = readText(`/proc/${pid}/mountinfo`).split("\n");
  const mounts = lines.flatMap((line) =>
    parseMountinfo(line).map(
      ({ mountPoint }) => `${mountPoint} ${line.split(" ")[5]?.replaceAll(/,\w*atime/g, "")}`,
    ),
  );
  facts.add(
    "mounts",
    mounts
      .filter((mount) => !/^\/(proc|sys)\/(?!sys )/.test(mount))
      .sort()
      .join(", "),
  );
}

function tableOf(kind: string): [string, string][][] {
  const [names = [], ...rows] = readText(`/proc/sysvipc/${kind}`)
    .trim()
    .split("\n")
    .map((line) => line.trim().split(/ +/));
  return rows.map((row) => names.map((name, at) => [name, row[at] ?? ""]));
}

function addIpc(facts: Facts, row: ReadonlyMap<string, string>): void {
  // A segment is marked as removed only after the switch.
  for (const [name, value] of row)
    facts.add(`ipc.${name}`, name === "perms" ? (parseInt(value, 8) & 0o777).toString(8) : value);
  if (!row.has("nsems")) return;
  const values = new Uint16Array(Number(row.get("nsems")));
  semctl(Number(row.get("semid")), 0, GETALL, "void *", values);
  facts.add("ipc.values", values.join(" "));
}

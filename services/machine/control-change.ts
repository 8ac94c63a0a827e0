/**
 * Changes which machines control the cluster.
 *
 * A nats-server that joins others deletes the streams that it has. So the wanted machines start with empty stores
 * beside the old ones, and get a copy while no scheduler writes. Until each has the whole copy, any failure rolls back
 * to the old stores, which are untouched. Containers keep running meanwhile, because the hosts vouch for each other.
 */

import { existsSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { remark } from "../local/say.ts";
import { awaitAgents, awaitControlPlane, listMembers } from "./cluster.ts";
import { FILES, pairOf, readText, store } from "./files.ts";
import { order, orderEach } from "./remote/client.ts";
import { settle } from "./remote/orders.ts";
import { systemctl } from "./units.ts";
import { workFolder } from "./work.ts";
import { addressesOf } from "./control/config.ts";
import {
  type Change,
  type ControlPlane,
  has,
  includes,
  type Member,
  namesOf,
  together,
  wantedMachines,
  type Wish,
} from "./control/plane.ts";
import { beginChange, needRole, newPlane, newSecrets, readChange, readRole } from "./control/role.ts";
import { connectToPlane, loadStreams, saveStreams } from "./control/streams.ts";

const WATCH_MS = 2_000;

const machinesOf = ({ held, wanted }: Change): Member[] => together(wanted.machines, held.machines);

async function prepare(machines: readonly Member[], change: Change, plane: ControlPlane): Promise<void> {
  const authorityKey = readText(pairOf("ca").keyFile);
  const [failure] = (await orderEach(machines, "prepare", { change, plane, authorityKey })).failures;
  if (failure !== undefined) throw failure.error;
}

/** Throws as soon as one of the machines stops answering, because JetStream would hang without an error. */
async function watch(machines: readonly Member[], signal: AbortSignal): Promise<never> {
  for (;;) {
    await delay(WATCH_MS, undefined, { signal });
    await Promise.all(machines.map((one) => order(one, "describe", {})));
  }
}

/** @param present the former machines that answer */
async function copy(change: Change, present: readonly Member[]): Promise<void> {
  const { held, wanted } = change;
  using folder = workFolder("change");
  remark(`stopping the schedulers on ${namesOf(present)}; containers keep running`);
  await prepare(present, change, held);
  {
    await using former = await connectToPlane({ ...held, machines: present });
    await saveStreams(former, folder.path);
  }
  remark(`copying the log, snapshots, events and images to ${namesOf(wanted.machines)}`);
  await prepare(wanted.machines, change, wanted);
  await using connection = await connectToPlane(wanted);
  const over = new AbortController();
  try {
    await Promise.race([
      loadStreams(connection, folder.path, wanted.machines.length),
      watch(wanted.machines, over.signal),
    ]);
  } finally {
    over.abort();
  }
}

/** Gives the machines their roles. One that does not answer asks the others when it is back; see `catchUp`. */
async function conclude(change: Change, plane: ControlPlane): Promise<void> {
  const { own } = needRole();
  const others = machinesOf(change).filter(({ name }) => name !== own.name);
  const settlement = { plane, change: change.wanted.generation, keepsStores: false };
  const { failures } = await orderEach(others, "settle", settlement);
  if (failures.some(({ error }) => error.code === "refused"))
    throw new GodwitError("refused", "another control machine has ended this change meanwhile");
  for (const { error, machine } of failures)
    if (includes(plane.machines, machine))
      remark(`${machine.name} will follow when it is back: ${error.message}`);
    else
      remark(
        `the former ${machine.name} was not told, so its disk still has the authority's key: ${error.message}`,
      );
  await settle(settlement);
  if (!includes(plane.machines, own)) return;
  await awaitControlPlane();
  const { failures: absent } = await orderEach(await listMembers(), "follow", { hosts: addressesOf(plane) });
  if (absent.length > 0)
    remark(`${namesOf(absent.map(({ machine }) => machine))} will learn of the control machines when back`);
}

/** The caller must hold the machine's lock. */
export async function changeControlPlane(wish: Wish): Promise<ControlPlane> {
  const { own, plane } = needRole();
  const machines = wantedMachines(plane.machines, await listMembers(), wish, own.name);
  const { answers, failures } = await orderEach(together(machines, plane.machines), "describe", {});
  const needed = failures.find(({ machine }) => includes(machines, machine));
  if (needed !== undefined) throw needed.error;
  const present = plane.machines.filter((one) =>
    answers.some(({ machine }) => machine.keyHash === one.keyHash),
  );
  if (2 * present.length <= plane.machines.length)
    throw new GodwitError("refused", `too few control machines answer: only ${namesOf(present)}`);
  const busy = answers.find(({ answer }) => answer.isChanging);
  if (busy !== undefined)
    throw new GodwitError(
      "refused",
      `${busy.machine.name} is still in another change: run 'godwit control-plane finish' there`,
    );

  const wanted = newPlane(machines, plane);
  // A new route password keeps a former machine that is unreachable now from writing to the log again.
  const secrets = { ...plane.secrets, routePassword: newSecrets().routePassword };
  const change = {
    driver: own.name,
    held: { ...plane, serial: wanted.serial, secrets },
    wanted,
    isCopied: false,
  };
  await beginChange(change);
  // This unit blocks on the lock, and so finishes or rolls back the change if this process dies.
  await systemctl("restart", "--no-block", "godwit-control-plane");
  try {
    await copy(change, present);
  } catch (cause) {
    remark(`going back to ${namesOf(plane.machines)}: ${messageOf(cause)}`);
    await conclude(change, change.held);
    throw new GodwitError("unavailable", `the control machines are as before: ${messageOf(cause)}`, {
      cause,
    });
  }
  store(FILES.change, { ...change, isCopied: true });
  await conclude(change, wanted);
  await awaitAgents();
  return wanted;
}

/** Asks the other control machines for the outcome of a change that this one has missed. */
async function newerPlane(): Promise<ControlPlane | undefined> {
  const [role, change] = [readRole(), readChange()];
  if (role === undefined || existsSync(FILES.restore)) return undefined;
  const known = change === undefined ? role.plane.machines : machinesOf(change);
  const { answers } = await orderEach(
    known.filter(({ name }) => name !== role.own.name),
    "describe",
    {},
  );
  // Both possible outcomes of a change (`wanted` and `held`) have the same serial.
  const least = change?.wanted.serial ?? role.plane.serial + 1;
  const [newest] = answers
    .flatMap(({ answer: { isChanging, plane } }) =>
      isChanging || plane === undefined || plane.serial < least ? [] : plane,
    )
    .sort((a, b) => b.serial - a.serial);
  return newest;
}

export async function catchUp(): Promise<void> {
  const plane = await newerPlane();
  if (plane !== undefined) await settle({ plane, keepsStores: false });
}

/**
 * Finishes or rolls back a change that was interrupted. The caller must hold the machine's lock.
 * @param takesOver true if the machine that began the change is gone for good
 */
export async function finishChange(takesOver: boolean): Promise<void> {
  const change = readChange();
  if (change === undefined) return;
  const role = readRole();
  if (role === undefined) return await settle({ plane: change.held, keepsStores: false });
  const newer = await newerPlane();
  const drives = change.driver === role.own.name || (takesOver && has(change.held.machines, role.own.name));
  // Some machines may have received the outcome already, while the others still wait for it.
  if (drives && (newer === undefined || newer.serial === change.wanted.serial))
    return await conclude(change, newer ?? (change.isCopied ? change.wanted : change.held));
  if (newer === undefined)
    throw new GodwitError(
      "unavailable",
      `${change.driver} has not ended its change yet; if that machine is gone for good, run this with --take-over on another former control machine`,
    );
  await settle({ plane: newer, keepsStores: false });
}

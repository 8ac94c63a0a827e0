/** Carries out a control machine's orders on this machine. Each order is idempotent. */

import { existsSync, rmSync } from "node:fs";

import { readAgentConfig } from "../../../agent/config.ts";
import { GodwitError } from "../../../shared/error.ts";
import { VERSION } from "../../../shared/daemon/version.ts";
import type { Change, ControlPlane } from "../control/plane.ts";
import {
  beginChange,
  giveUpRole,
  readChange,
  readRole,
  removeStoresExcept,
  startApi,
  stopApi,
  takeRole,
} from "../control/role.ts";
import { examineHost } from "../doctor.ts";
import { pairOf, store, FILES, readMembership } from "../files.ts";
import { awaitAgent, follow, ownKeyHash } from "../host.ts";
import { installedNats, installPackage } from "../package.ts";
import { takeInventory } from "../../../agent/machine/inventory.ts";

const ownIn = ({ machines }: ControlPlane) => machines.find(({ keyHash }) => keyHash === ownKeyHash());

interface Settlement {
  readonly plane: ControlPlane;
  /** The `wanted` generation of the change that this settlement ends. */
  readonly change?: string;
  /** Keep the stores of other generations, because they may have data that the plane lacks. */
  readonly keepsStores: boolean;
}

/** Applies this machine's role in a control plane that has all the data. */
export async function settle({ change, keepsStores, plane }: Settlement): Promise<void> {
  const [present, pending] = [readRole()?.plane, readChange()?.wanted.generation];
  const hasOther =
    present !== undefined && present.serial >= plane.serial && present.generation !== plane.generation;
  if (change !== undefined && change !== pending && (pending !== undefined || hasOther))
    throw new GodwitError("refused", "this change has ended in another way");
  const own = ownIn(plane);
  if (own === undefined) await giveUpRole();
  else {
    await takeRole(own, plane);
    await startApi();
  }
  if (!keepsStores) await removeStoresExcept(own === undefined ? "" : plane.generation);
  rmSync(FILES.change, { force: true });
}

/** Stops this machine's scheduler, and starts its nats-server as a part of the plane. */
async function prepare({
  authorityKey,
  change,
  plane,
}: {
  change: Change;
  plane: ControlPlane;
  authorityKey: string;
}): Promise<void> {
  const [own, other] = [ownIn(plane), readChange()];
  if (own === undefined) throw new GodwitError("invalid", "this machine is not a part of that control plane");
  if (other !== undefined && other.wanted.generation !== change.wanted.generation)
    throw new GodwitError("refused", `${other.driver} is changing the control machines already`);
  await beginChange(change);
  if (existsSync(FILES.api)) await stopApi();
  store(pairOf("ca").keyFile, authorityKey);
  await takeRole(own, plane);
}

interface Trust {
  readonly authority: string;
  readonly certificate: string;
  /** Only control machines get this. */
  readonly control?: { readonly authorityKey: string; readonly plane: ControlPlane } | undefined;
}

async function trust({ authority, certificate, control }: Trust): Promise<void> {
  store(pairOf("host").certFile, certificate);
  store(pairOf("ca").certFile, authority);
  if (control === undefined) return;
  store(pairOf("ca").keyFile, control.authorityKey);
  await settle({ plane: control.plane, keepsStores: true });
}

export const ORDERS = {
  awaitAgent,
  describe: async () => ({
    version: VERSION,
    nats: await installedNats(),
    plane: readRole()?.plane,
    isChanging: [FILES.change, FILES.restore].some(existsSync),
  }),
  examine: examineHost,
  inventory: () => takeInventory(readAgentConfig(FILES.agent), readMembership()?.hosts ?? []),
  follow: ({ hosts }: { hosts: readonly string[] }) => follow(hosts),
  install: installPackage,
  prepare,
  settle,
  trust,
};

export type Verb = keyof typeof ORDERS;
export type Body<V extends Verb> =
  Parameters<(typeof ORDERS)[V]> extends [infer First, ...unknown[]] ? First : object;
export type Answer<V extends Verb> = Awaited<ReturnType<(typeof ORDERS)[V]>>;

/** Each request has its body as JSON in this header, because `install` sends a file besides. */
export const BODY_HEADER = "godwit-order";

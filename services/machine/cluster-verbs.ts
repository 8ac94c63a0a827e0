/**
 * The verbs with which a control machine works on all machines: `control-plane`, `upgrade`, `cluster backup` and
 * more.
 */

import { resolve } from "node:path";

import { say } from "../local/say.ts";
import { changeControlPlane, finishChange } from "./control-change.ts";
import { namesOf, type Wish } from "./control/plane.ts";
import { needRole, readRole } from "./control/role.ts";
import { replaceAuthority } from "./new-authority.ts";
import { writeBackup } from "./recovery/archive.ts";
import { checkInstalled } from "./units.ts";
import { upgrade, type UpgradeFlags } from "./upgrade.ts";
import { takeLock } from "./work.ts";

async function alone(work: () => Promise<void>): Promise<void> {
  checkInstalled();
  needRole();
  using _ = await takeLock();
  await work();
}

export const changeControl = (wish: Wish): Promise<void> =>
  alone(async () => say(`control machines: ${namesOf((await changeControlPlane(wish)).machines)}`));

export async function finishControl({ takeOver }: { readonly takeOver: boolean }): Promise<void> {
  checkInstalled();
  using _ = await takeLock({ waits: true });
  await finishChange(takeOver);
  const role = readRole();
  say(
    role === undefined
      ? "this is not a control machine"
      : `control machines: ${namesOf(role.plane.machines)}`,
  );
}

export const upgradeAll = (flags: UpgradeFlags): Promise<void> =>
  alone(() => upgrade(flags.to === undefined ? flags : { ...flags, to: resolve(flags.to) }));

export const backUp = (file: string, { key }: { readonly key: string }): Promise<void> =>
  alone(async () => {
    await writeBackup(resolve(file), resolve(key));
    say(`wrote ${resolve(file)}`);
  });

export const newAuthority = (): Promise<void> =>
  alone(async () => {
    await replaceAuthority();
    say("all machines trust a new authority; make new certificates for the operators, and a new backup");
  });

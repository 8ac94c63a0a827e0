/** Checks whether a firewalld reload is safe. It discards runtime settings, such as a ban or the operator's SSH port. */

import { BRIDGE } from "../names.ts";
import {
  activePolicies,
  activeZones,
  call,
  defaultZone,
  findPermanent,
  PERMANENT,
  RUNTIME,
  zoneSettings,
} from "./bus.ts";
import { areAlike, type Settings } from "./settings.ts";

/** The programs that own these zones put their interfaces back after a reload. */
const SELF_RESTORING = ["docker", "libvirt", "libvirt-routed"];

async function areZonesSaved(): Promise<boolean> {
  const usual = await defaultZone();
  for (const name of new Set([usual, ...Object.keys(await activeZones())])) {
    const saved = await findPermanent("Zone", name);
    if (saved === undefined) return false;
    const keepsInterfaces = name === usual || SELF_RESTORING.includes(name);
    const atStake = ({ interfaces = [], ...rest }: Settings): Settings =>
      keepsInterfaces ? rest : { ...rest, interfaces: interfaces.filter((one) => one !== BRIDGE) };
    const permanent = await call<Settings>(saved, "config.zone.getSettings2");
    if (!areAlike(atStake(await zoneSettings(name)), atStake(permanent))) return false;
  }
  return true;
}

async function arePoliciesSaved(): Promise<boolean> {
  for (const name of await activePolicies()) {
    const saved = await findPermanent("Policy", name);
    const now = await call<Settings>(RUNTIME, "policy.getPolicySettings", "s", name);
    if (saved === undefined || !areAlike(now, await call<Settings>(saved, "config.policy.getSettings")))
      return false;
  }
  return true;
}

const haveSameItems = (one: readonly unknown[], other: readonly unknown[]): boolean =>
  new Set(one.map(String)).symmetricDifference(new Set(other.map(String))).size === 0;

async function areListsSaved(): Promise<boolean> {
  for (const name of await call<string[]>(RUNTIME, "ipset.getIPSets")) {
    const saved = await findPermanent("IPSet", name);
    const now = await call<string[]>(RUNTIME, "ipset.getEntries", "s", name);
    if (saved === undefined || !haveSameItems(now, await call(saved, "config.ipset.getEntries")))
      return false;
  }
  return haveSameItems(
    await call(RUNTIME, "direct.getAllRules"),
    await call(PERMANENT, "config.direct.getAllRules"),
  );
}

/** Tells whether the active zones and policies, the IP sets and the direct rules would be the same after a reload. */
export const isReloadHarmless = async (): Promise<boolean> =>
  (await areZonesSaved()) && (await arePoliciesSaved()) && (await areListsSaved());

/**
 * Gives the bridge a zone in firewalld, with policies that forward from and to it. Godwit's own table still decides what
 * may enter or leave the container network. All of it is permanent, so that it holds from firewalld's first moment on,
 * also while no agent runs.
 */

import { existsSync } from "node:fs";

import { PORTS } from "../../../../proto/contract/ports.ts";
import { GodwitError } from "../../../../shared/error.ts";
import { mustRun } from "../../../../shared/programs/command.ts";
import { BRIDGE } from "../names.ts";
import {
  activePolicies,
  call,
  defaultZone,
  findPermanent,
  PERMANENT,
  RUNTIME,
  zoneOfInterface,
} from "./bus.ts";
import { isReloadHarmless } from "./reload.ts";
import { type Port, type Settings, wordsOf } from "./settings.ts";

const ZONE = "godwit";
const description = "Godwit's container network. 'godwit leave' removes this.";
/** With the last priority, what the operator's policies forbid stays forbidden. */
const ACCEPTING = { description, target: "ACCEPT", priority: 32_767 };
const POLICIES: Record<string, Settings> = {
  "godwit-out": { ...ACCEPTING, ingress_zones: [ZONE], egress_zones: ["ANY"] },
  // A zone alone would admit published ports at most, and no packets for an address of the LAN.
  "godwit-in": { ...ACCEPTING, ingress_zones: ["ANY"], egress_zones: [ZONE] },
};

export const HOW_TO_LOAD = "run 'firewall-cmd --reload', which discards what was set without --permanent";

export async function isZoneInForce(): Promise<boolean> {
  if ((await zoneOfInterface(BRIDGE)) !== ZONE) return false;
  const active = await activePolicies();
  return Object.keys(POLICIES).every((name) => active.includes(name));
}

/** Containers reach the resolver, and no more of the host than they would in the default zone. */
async function newZone(): Promise<Settings> {
  const usual = await call<string>(PERMANENT, "config.getZoneByName", "s", await defaultZone());
  const { ports = [], services = [], target } = await call<Settings>(usual, "config.zone.getSettings2");
  const resolver = ["udp", "tcp"].map((protocol): Port => [String(PORTS.resolver), protocol]);
  return {
    description,
    target: target === "ACCEPT" ? target : "default",
    forward: true,
    services,
    ports: [...ports.filter(([range]) => range !== String(PORTS.resolver)), ...resolver],
  };
}

/** Adds what the permanent configuration lacks, and returns whether it lacked anything. */
async function saveZone(): Promise<boolean> {
  const add = (method: string, name: string, settings: Settings): Promise<string> =>
    call(PERMANENT, method, "sa{sv}", name, ...wordsOf(settings));
  const zone = (await findPermanent("Zone", ZONE)) ?? (await add("config.addZone2", ZONE, await newZone()));
  let hasAdded = false;
  for (const [name, settings] of Object.entries(POLICIES)) {
    if ((await findPermanent("Policy", name)) !== undefined) continue;
    await add("config.addPolicy", name, settings);
    hasAdded = true;
  }
  const before = await call<string>(PERMANENT, "config.getZoneOfInterface", "s", BRIDGE);
  if (before === ZONE) return hasAdded;
  const other = await findPermanent("Zone", before);
  if (other !== undefined) await call(other, "config.zone.removeInterface", "s", BRIDGE);
  await call(zone, "config.zone.addInterface", "s", BRIDGE);
  return true;
}

/**
 * Returns whether anything had to be changed. firewalld learns of new zones and policies only by a reload. That is tried
 * once, because each reload drops packets.
 *
 * @throws with what the operator has to do, if the zone is not in force afterwards
 */
export async function ensureZone(): Promise<boolean> {
  if (await isZoneInForce()) return false;
  if ((await saveZone()) && (await isReloadHarmless())) await call(RUNTIME, "reload");
  const isLoaded = (await call<string[]>(RUNTIME, "zone.getZones")).includes(ZONE);
  if (isLoaded && (await zoneOfInterface(BRIDGE)) !== ZONE)
    await call(RUNTIME, "zone.changeZoneOfInterface", "ss", ZONE, BRIDGE);
  if (await isZoneInForce()) return true;
  throw new GodwitError("unavailable", `firewalld has not loaded the zone ${ZONE}: ${HOW_TO_LOAD}`);
}

/** Without a reload, the zone and its policies are still listed until the next one, but apply to nothing. */
export async function removeZone(): Promise<void> {
  const zone = await findPermanent("Zone", ZONE);
  if (zone === undefined) return;
  if ((await zoneOfInterface(BRIDGE)) === ZONE)
    await call(RUNTIME, "zone.removeInterface", "ss", ZONE, BRIDGE);
  const mayReload = await isReloadHarmless();
  for (const name of Object.keys(POLICIES)) {
    const policy = await findPermanent("Policy", name);
    if (policy !== undefined) await call(policy, "config.policy.remove");
  }
  await call(zone, "config.zone.remove");
  if (mayReload) await call(RUNTIME, "reload");
}

/** Like `removeZone`, for a firewalld that is installed but stopped. */
export async function removeZoneOffline(): Promise<void> {
  const program = "/usr/bin/firewall-offline-cmd";
  if (!existsSync(program)) return;
  for (const name of Object.keys(POLICIES))
    if (existsSync(`/etc/firewalld/policies/${name}.xml`))
      await mustRun(program, [`--delete-policy=${name}`]);
  if (existsSync(`/etc/firewalld/zones/${ZONE}.xml`)) await mustRun(program, [`--delete-zone=${ZONE}`]);
}

/**
 * Turns a host's forwarding on, and remembers whether it was off. The kernel has one switch for all interfaces, so
 * such a host needs a rule that drops what it did not forward before (../rules/forward-guard.ts).
 */

import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";

import { replaceFileSync } from "../../../../shared/files/replace-file.ts";
import { readBootId, readText } from "../../../../shared/linux/proc.ts";
import { orUndefined } from "../../../../shared/or-undefined.ts";
import { type Fact, settingFact } from "../facts.ts";
import { BRIDGE } from "../names.ts";
import { isForwardingConfigured } from "./configured.ts";
import { bridgePassages, hasGuestsBridge, readForwardRules, readNatRules } from "./others.ts";
import { type Family, isInterfaceName, masqueradesForOthers, passagesOf } from "./passages.ts";

const FAMILIES: readonly Family[] = ["ip", "ip6"];
const SWITCH = {
  ip: settingFact("net/ipv4/ip_forward", "1"),
  ip6: settingFact("net/ipv6/conf/all/forwarding", "1"),
};
const [LINKS, LINKS6] = ["/proc/sys/net/ipv4/conf", "/proc/sys/net/ipv6/conf"];

/** How the host was when Godwit turned forwarding on. */
interface Claim {
  /** The interfaces whose own switch was on. */
  readonly links: readonly string[];
  /** The host's configuration asked for forwarding, but had no effect. */
  readonly wasConfigured: boolean;
}
type Claims = Partial<Record<Family, Claim>>;

/** For each family in which Godwit is why the host forwards, the matches of what other programs forward. */
export type Guards = Partial<Record<Family, readonly string[]>>;

const isSet = (path: string): boolean => readText(path).trim() === "1";
const isOn = (family: Family): boolean => isSet(SWITCH[family][0]);

const claimOf = (family: Family): Claim => ({
  links: (family === "ip" ? readdirSync(LINKS) : []).filter(
    (name) => name !== "default" && isInterfaceName(name) && isSet(`${LINKS}/${name}/forwarding`),
  ),
  wasConfigured: isForwardingConfigured(family),
});

/** Agents before 0.5 kept no record. Forwarding is taken for their work unless something shows that the host is a router. */
async function claimsOfEarlierAgent(): Promise<Claims> {
  const claims: Claims = {};
  if (!existsSync(`/sys/class/net/${BRIDGE}`)) return claims;
  // They turned on proxy_ndp whenever they needed IPv6 forwarded.
  for (const family of FAMILIES.filter(
    (one) => isOn(one) && (one === "ip" || isSet(`${LINKS6}/all/proxy_ndp`)),
  ))
    if (!isForwardingConfigured(family) && !masqueradesForOthers(await readNatRules(), family))
      claims[family] = { links: [], wasConfigured: false };
  return claims;
}

/** With forwarding on, a host ignores router advertisements and loses its default route, unless accept_ra is 2. */
function keepAdvertisedRoutes(): void {
  for (const [name, addresses = []] of Object.entries(networkInterfaces()))
    if (name !== BRIDGE && addresses.some(({ family }) => family === "IPv6"))
      if (isSet(`${LINKS6}/${name}/accept_ra`) && !isSet(`${LINKS6}/${name}/forwarding`))
        writeFileSync(`${LINKS6}/${name}/accept_ra`, "2");
}

export class HostForwarding {
  /** The repair compares the kernel with these facts, which `turnOn` has set up. */
  facts: readonly Fact[] = [];
  readonly #path: string;
  #recalled: Promise<void> | undefined;
  #claims: Claims = {};
  #stored: string | undefined;
  /** The other firewalls accept packets with these matches. A family is absent once the operator has configured forwarding. */
  #accepted: Guards = {};
  #bridges: readonly string[] = [];

  constructor(stateDir: string) {
    this.#path = `${stateDir}/forwarding.json`;
  }

  /** Call this before the bridge is made, because that is the sign of an earlier agent. It works only once. */
  recall(): Promise<void> {
    return (this.#recalled ??= this.#recall().catch((error: unknown) => {
      this.#recalled = undefined;
      throw error;
    }));
  }

  async #recall(): Promise<void> {
    const stored = orUndefined(() => JSON.parse(readText(this.#path)) as { bootId: string; claims: Claims });
    // A boot resets the switches, and another program may be the first to turn them on.
    this.#claims = stored?.bootId === readBootId() ? stored.claims : await claimsOfEarlierAgent();
    for (const family of FAMILIES) this.#accepted[family] = [];
    // A full disk or a broken firewall must not keep the network down. The next `look` reports the fault.
    await this.#look().catch(() => undefined);
  }

  get guards(): Guards {
    const guards: Guards = {};
    for (const family of FAMILIES) {
      const [claim, accepted] = [this.#claims[family], this.#accepted[family]];
      if (claim === undefined || accepted === undefined) continue;
      const links = claim.links.map((name) => `iifname "${name}"`);
      guards[family] = [...new Set([...links, ...this.#bridges, ...accepted])];
    }
    return guards;
  }

  /** Call this when another firewall may have changed, and from time to time. */
  async look(): Promise<void> {
    await this.recall();
    await this.#look();
  }

  async #look(): Promise<void> {
    try {
      this.lookAtBridges();
      if (Object.keys(this.#claims).length === 0) return;
      const rules = await readForwardRules();
      for (const family of FAMILIES)
        if (this.#claims[family]?.wasConfigured === false && isForwardingConfigured(family))
          delete this.#accepted[family];
        else this.#accepted[family] = passagesOf(rules, family);
    } finally {
      this.#store();
    }
  }

  /** This is cheap enough for every second. Returns whether `guards` has changed. */
  lookAtBridges(): boolean {
    const before = this.#bridges;
    this.#bridges = Object.keys(this.#claims).length === 0 ? [] : bridgePassages();
    return before.join() !== this.#bridges.join();
  }

  #store(): void {
    const text = JSON.stringify({ bootId: readBootId(), claims: this.#claims });
    if (text !== this.#stored) replaceFileSync(this.#path, text, "volatile");
    this.#stored = text;
  }

  /** Notes which of these families are off. Then put `guards` in force, and then call `turnOn`. */
  async claim(families: readonly Family[]): Promise<void> {
    await this.recall();
    const off = families.filter((family) => !isOn(family));
    if (off.length === 0) return;
    for (const family of off) this.#claims[family] = claimOf(family);
    // See #recall.
    await this.#look().catch(() => undefined);
  }

  turnOn(families: readonly Family[]): void {
    for (const family of families) {
      // One that has gone off since `claim` has no guard yet. The repair finds it.
      if (isOn(family) || this.#claims[family] === undefined) continue;
      if (family === "ip6") keepAdvertisedRoutes();
      writeFileSync(...SWITCH[family]);
    }
    this.facts = families.map((family) => SWITCH[family]);
  }

  /** Turns off what Godwit has turned on, unless another program has come to rely on it. Call this before the guards go. */
  async release(): Promise<void> {
    await this.look();
    for (const family of FAMILIES) {
      const { links } = this.#claims[family] ?? {};
      const isShared = this.#accepted[family]?.some((match) => !match.includes(`"${BRIDGE}"`)) !== false;
      if (links === undefined || isShared || hasGuestsBridge()) continue;
      writeFileSync(SWITCH[family][0], "0");
      for (const name of links.filter((one) => existsSync(`${LINKS}/${one}`)))
        writeFileSync(`${LINKS}/${name}/forwarding`, "1");
    }
    rmSync(this.#path, { force: true });
  }
}

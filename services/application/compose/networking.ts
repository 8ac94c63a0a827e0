/** Reads the networks of a service, and the names by which the others call it. Pure. */

import { DEFAULT_NETWORK, isAlias } from "../../../proto/contract/network.ts";
import { type Membership, Networking } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Declarations } from "./declarations.ts";
import { quoted } from "../../yaml/source.ts";
import type { Section, Value } from "./section.ts";

/** A DNS name of a service, its bearer. In Compose it resolves only on certain networks, or for a single client. */
interface Name {
  readonly value: Value;
  readonly bearer: Member;
  readonly isFor: (client: Member) => boolean;
}

export interface Member {
  readonly name: string;
  readonly memberships: readonly Membership[];
  readonly isInternal: boolean;
}

const networksOf = ({ memberships }: Member): string[] => memberships.map(({ network }) => network);
const meet = (a: Member, b: Member): boolean => networksOf(a).some((one) => networksOf(b).includes(one));

export class Neighbourhood {
  readonly #declarations: Declarations;
  readonly #members: Member[] = [];
  readonly #names = new Map<string, Name[]>();

  constructor(declarations: Declarations) {
    this.#declarations = declarations;
  }

  /** @param title The service's key in the compose file. */
  join(service: Section, title: string, name: string): Member {
    const [mode, networks] = [service.get("network_mode"), service.get("networks")];
    const isAlone = mode.text() === "none";
    service.refuse(
      ["network_mode"],
      "each container has its own network, which moves with it; publish its ports",
      ["none", "bridge", "default"],
    );
    const given = isAlone ? [] : networks.entries();
    const wishes =
      given.length > 0 || isAlone ? given : [[DEFAULT_NETWORK, networks.child(undefined)] as const];
    const joined = wishes.map(([network, value]) => ({
      ...this.#declarations.network(network, value),
      options: value.section(),
    }));
    const memberships = joined.map(({ name: network, options }) => {
      options.ignore("priority", "gw_priority");
      options.refuse(
        ["ipv6_address", "link_local_ips", "mac_address", "driver_opts", "interface_name"],
        "Godwit chooses this",
      );
      return { network, address: options.get("ipv4_address").text() ?? "" };
    });
    if (isAlone) memberships.push({ network: this.#ownNetwork(name, mode), address: "" });
    const member = { name, memberships, isInternal: joined.every(({ isInternal }) => isInternal) };
    this.#members.push(member);

    const everywhere = (client: Member): boolean => meet(client, member);
    this.#add(title, { value: service.value, bearer: member, isFor: everywhere });
    for (const value of [service.get("container_name"), service.get("hostname")])
      this.#add(value.text(), { value, bearer: member, isFor: everywhere });
    for (const { name: network, options } of joined)
      for (const value of options.get("aliases").items())
        this.#add(value.text(), {
          value,
          bearer: member,
          isFor: (client) => networksOf(client).includes(network),
        });
    return member;
  }

  #ownNetwork(service: string, by: Value): string {
    const name = `${service}-alone`;
    const network = { name, external: false, range: "", range6: "", place: by.place };
    return this.#declarations.networks.claim(name, `the network of ${service}`, by, () => network).name;
  }

  link(client: Member, bearer: Member, alias: string | undefined, value: Value): void {
    this.#add(alias, { value, bearer, isFor: (one) => one === client && meet(client, bearer) });
  }

  #add(text: string | undefined, name: Name): void {
    const alias = text?.toLowerCase();
    if (!alias) return;
    if (!isAlias(alias)) return name.value.lose(`${quoted(alias)} is not a name that can be looked up`);
    const others = this.#names.get(alias) ?? [];
    name.value.report.spend(name.value.place, this.#members.length * (others.length + 1));
    this.#names.set(alias, [...others, name]);
  }

  /** In Godwit, an alias resolves for every client that can reach its bearer. Reports where the result differs from Compose's. */
  finish(): void {
    for (const [alias, names] of this.#names) {
      const namesake = this.#members.find(({ name }) => name === alias);
      // An alias with a dot may shadow an external DNS name.
      if (!alias.includes(".") && names.every(({ bearer }) => bearer === (namesake ?? names[0]?.bearer)))
        continue;
      for (const client of this.#members) {
        const meant = new Set(names.filter(({ isFor }) => isFor(client)).map(({ bearer }) => bearer));
        const reached = new Set(
          namesake && meet(client, namesake)
            ? [namesake]
            : names.map(({ bearer }) => bearer).filter((one) => meet(client, one)),
        );
        if (meant.symmetricDifference(reached).size === 0 || (meant.size === 0 && !alias.includes(".")))
          continue;
        const bearers = Array.from(reached, ({ name }) => name).join(" and ");
        const blamed = names.findLast((one) => one.value.key !== "") ?? names[0];
        blamed?.value.lose(
          `an alias holds in the whole project, so ${alias} would lead ${client.name} to ${bearers}`,
          "it does",
        );
        break;
      }
    }
  }

  /** Returns undefined if all settings are the defaults. */
  networkingOf(member: Member): Networking | undefined {
    const { isInternal, memberships, name } = member;
    const aliases = [...this.#names]
      .filter(([alias, names]) => alias !== name && names.some(({ bearer }) => bearer === member))
      .map(([alias]) => alias);
    const isUsual = memberships.every(
      ({ address, network }) => network === DEFAULT_NETWORK && address === "",
    );
    if (isUsual && !isInternal && aliases.length === 0) return undefined;
    return Networking.fromPartial({
      networks: isUsual ? [] : [...memberships],
      noOutbound: isInternal,
      aliases,
    });
  }

  hasNeighbours(member: Member): boolean {
    return this.#members.some((other) => other !== member && meet(member, other));
  }
}

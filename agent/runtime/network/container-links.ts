/**
 * Repairs the host's ends of containers' links. A frozen copy of a moving container must stay off the bridge, so the
 * agent stores its intent in each link's netdev group, in the call that plugs or unplugs it. That survives restarts.
 */

import { basename } from "node:path";

import { IFF_NOARP, IFF_UP, RouteSocket } from "../../native/netlink.ts";
import { readLink, readText } from "../../../shared/linux/proc.ts";
import { type Difference, differencesOf, linkFacts } from "./facts.ts";
import { BRIDGE } from "./names.ts";
import type { Survey } from "./survey.ts";

/** A link may have none of these groups, such as one that was never plugged in. */
export const LinkGroup = { plugged: 4781, unplugged: 4782, unfinished: 4783, asleep: 4784 } as const;

const numberOf = (link: string, name: string): number => Number(readText(`/sys/class/net/${link}/${name}`));

/** Returns 0 if the host has no such link. */
export const hostIndexOf = (link: string): number => numberOf(link, "ifindex");

export const groupOf = (link: string): number => numberOf(link, "netdev_group");

const belongsOnBridge = (group: number): boolean => group === LinkGroup.plugged || group === LinkGroup.asleep;

/** Whether somebody has deleted the link, or an agent has not finished making it again. */
export const isLost = (link: string): boolean =>
  hostIndexOf(link) === 0 || groupOf(link) === LinkGroup.unfinished;

interface State {
  readonly group: number;
  readonly master: string;
  readonly mtu: number;
}

/** A larger MTU than the network's does no harm, and the container may have it from before a change. */
const wantedOf = ({ group, master, mtu }: State, leastMtu: number) =>
  ({
    state: "up",
    arp: "off",
    mtu: Math.max(mtu, leastMtu),
    master: belongsOnBridge(group) || (group !== LinkGroup.unplugged && master === BRIDGE) ? BRIDGE : "none",
  }) as const;

/** Repairs a link, and returns what was wrong with it. */
export function repairLink(link: string, leastMtu: number, { facts, links }: Survey): Difference[] {
  const seen = links.get(link);
  if (seen === undefined) return [];
  const before = { group: Number(seen.group), master: seen.master ?? "none", mtu: seen.mtu };
  const isNoted = before.master !== BRIDGE || belongsOnBridge(before.group);
  if (isNoted && differencesOf(linkFacts(link, wantedOf(before, leastMtu)), facts).length === 0) return [];

  // Read again: a move may have plugged or unplugged the link since the survey. No await follows until the change.
  const [index, bridge, flags] = [hostIndexOf(link), hostIndexOf(BRIDGE), numberOf(link, "flags")];
  if (index === 0 || bridge === 0) return [];
  const master = basename(readLink(`/sys/class/net/${link}/master`)) || "none";
  const now = { group: groupOf(link), master, mtu: numberOf(link, "mtu") };
  const wanted = wantedOf(now, leastMtu);
  const group = belongsOnBridge(now.group) ? now.group : LinkGroup.plugged;
  using socket = RouteSocket.open();
  socket.setLink(index, {
    flags: IFF_UP | IFF_NOARP,
    mtu: wanted.mtu,
    ...(wanted.master === BRIDGE ? { master: bridge, group } : { master: 0 }),
  });
  const found = linkFacts(link, {
    state: (flags & IFF_UP) === 0 ? "down" : "up",
    arp: (flags & IFF_NOARP) === 0 ? "on" : "off",
    ...{ master, mtu: now.mtu },
  });
  return differencesOf(linkFacts(link, wanted), new Map(found));
}

/** Names and ports of a host's part of the container network. */

export const BRIDGE = "gwbr0";
export const TUNNEL = "gwvx0";
export const WIREGUARD = "gwwg0";
/** The two ends of the link by which the host sends one container's packets to another; see overlay.ts. */
export const HAIRPIN_OUT = "gwhp0";
export const HAIRPIN_IN = "gwhp1";
/** The table of nftables with the host's own rules, in the families ip and ip6. */
export const HOST_TABLE = "godwit-publish";
/** The tunnel's forwarding entries for this MAC address say where broadcasts go. */
export const FLOOD = "00:00:00:00:00:00";
/** Protocol number of the routes to addresses that this host owns. A routing daemon picks them by it. */
export const OWNED = "77";
/** Protocol number of Godwit's other routes to the bridge. */
export const PASSED_ON = "78";
/** systemd-networkd deletes foreign routing rules when it starts, unless they have this protocol. */
export const LASTING_RULE = "protocol kernel";

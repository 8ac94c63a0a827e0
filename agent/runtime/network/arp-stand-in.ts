/**
 * Keeps a container's addresses resolvable while it is off the network. A neighbour gives ARP up after three seconds, and its new
 * connections then fail with "no route to host". Any announcement counts as the answer.
 */

import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import { runCommand } from "../../../shared/programs/command.ts";
import { announcementOf } from "../../model/addresses.ts";
import { MAC_BYTES } from "../../model/frames.ts";
import { PacketSocket } from "../../native/packet-socket.ts";
import { hostIndexOf } from "./container-links.ts";
import { BRIDGE } from "./names.ts";

const EVERY_MS = 900;
/** No container has an address that ends like this. */
const NOBODY = Buffer.alloc(3);

interface Interface {
  readonly address: string;
  readonly mac: string;
}

/** Most freezes end before the first announcement. */
export function standInForArp(main: Interface, links: readonly Interface[]): Disposable {
  return setInterval(() => void announce(main, links).catch(() => undefined), EVERY_MS).unref();
}

/** This may fail, as when the fence has taken the bridge down. The next one makes up for it. */
async function announce(main: Interface, links: readonly Interface[]): Promise<void> {
  const bridge = hostIndexOf(BRIDGE);
  if (bridge === 0) return;
  using socket = PacketSocket.open(bridge, 0);
  for (const { address, mac } of [main, ...links]) {
    const frame = announcementOf(address, mac);
    // The frame has another sender in the same network, or bridges would learn that the container is still here.
    NOBODY.copy(frame, 2 * MAC_BYTES - NOBODY.byteLength);
    socket.send(frame);
  }
  // The host does not hear its own frames.
  await runCommand("ip", [
    "neigh",
    "replace",
    withoutPrefix(main.address),
    "lladdr",
    main.mac,
    "dev",
    BRIDGE,
    "nud",
    "stale",
  ]);
}

/**
 * Holds the cluster's entry address on this host, and hands it over with its conntrack entries.
 *
 * It lives in a network namespace of its own, plugged in like a container with a LAN address. It has the same MAC
 * address on every host, so containers' replies reach it wherever it is (gateways.ts), and nothing of the host itself
 * can be reached through it.
 */

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { CONTAINER_CIDR, ENTRY_GATEWAY, macOfAddress } from "../../../proto/contract/network.ts";
import type { Peer } from "../../../proto/gen/godwit/v1/agent.ts";
import { Addresses, type Entry } from "../../../proto/gen/godwit/v1/network.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import type { StreamEnds } from "../../stream/handshake.ts";
import type { StreamIdentity } from "../../stream/identity.ts";
import { openReceiver } from "../../stream/receiver.ts";
import { openSender } from "../../stream/sender.ts";
import { attachmentOf, hasHostInterface, prepareAttachment, removeAttachment } from "./attachment.ts";
import { exportFlows, importFlows, MAX_FLOW_BYTES } from "./moving-flows.ts";
import { PacketFilter } from "./packet-filter.ts";
import { NetworkPlug } from "./plug.ts";
import { type Forward, forwardRules } from "./rules/ports.ts";
import { connectionShares } from "./rules/share-tables.ts";
import type { Table } from "./rules/table.ts";
import type { StreamHost } from "../../stream/stream-host.ts";

const ATTACHMENT = attachmentOf("entry");
const MAC = macOfAddress(ENTRY_GATEWAY);
/** The former holder keeps working for this long while it waits for the next. */
const SENDER_PATIENCE_MS = 20_000;
/** After this timeout, the next holder starts without conntrack entries. Each client's next packet recreates its own. */
const RECEIVER_PATIENCE_MS = 5_000;
/** The former holder's last packets may make hosts relearn the old location, so announce again after these delays. */
const ANNOUNCE_AFTER_MS = [20, 100, 500];

const tableOf = (address: string, forwards: readonly Forward[]): Table => ({
  name: "ip godwit-entry",
  sets: new Map(),
  chains: new Map([
    ["arriving", { hook: "nat hook prerouting priority dstnat", rules: [`ip daddr ${address} jump ports`] }],
    // Without source NAT, a container would reply to its neighbour directly, bypassing the DNAT.
    [
      "leaving",
      {
        hook: "nat hook postrouting priority srcnat",
        rules: [`ip saddr ${CONTAINER_CIDR} ct status dnat masquerade`],
      },
    ],
    // A container's packet of an unknown connection must not create a conntrack entry that clashes with the client's.
    ["through", { hook: "filter hook forward priority filter", rules: ["ct status dnat accept", "drop"] }],
    ["ports", { rules: forwardRules(forwards) }],
  ]),
});

interface EntryMeans {
  readonly node: string;
  readonly identity: StreamIdentity;
  readonly streams: StreamHost;
  readonly logger: Logger;
  /** Called when this host has begun or ceased to hold the address. */
  readonly changed: () => void;
}

interface EntryOrders {
  readonly entry: Entry | undefined;
  readonly forwards: readonly Forward[];
  /** These are the addresses of isolated containers. */
  readonly isolated: readonly string[];
  readonly peers: readonly Peer[];
  /** This node's address on the container network. */
  readonly gateway: string;
  readonly mtu: number;
}

export class EntryGateway implements Disposable {
  readonly #means: EntryMeans;
  readonly #filter = new PacketFilter(ATTACHMENT.namespacePath);
  readonly #end = new AbortController();
  /** The entry for which the namespace is plugged in. Both fields are saved in the link's alias for the next agent. */
  #held: { readonly id: string; readonly address: string } | undefined;

  constructor(means: EntryMeans) {
    this.#means = means;
    if (!hasHostInterface(ATTACHMENT)) return;
    const alias = readFileSync(`/sys/class/net/${ATTACHMENT.hostInterface}/ifalias`, "utf8");
    const [id = "", address = ""] = alias.trim().split(" ");
    if (address !== "") this.#held = { id, address };
  }

  get heldId(): string | undefined {
    return this.#held?.id;
  }

  /** The host's end of the link, while this host holds the address. */
  get link(): string | undefined {
    return this.#held && ATTACHMENT.hostInterface;
  }

  /** Whether this host is to answer for the address on the LAN. The former holder does until it has handed over. */
  answersFor({ lan, node, previousNode }: Entry): boolean {
    return (
      this.#held !== undefined &&
      this.#held.address === lan?.address &&
      [node, previousNode].includes(this.#means.node)
    );
  }

  /** Calls must not overlap. */
  async follow(orders: EntryOrders): Promise<void> {
    const { entry } = orders;
    if (entry?.node === this.#means.node) return await this.#hold(entry, orders);
    if (this.#held === undefined && !hasHostInterface(ATTACHMENT)) return;
    if (entry !== undefined && this.answersFor(entry))
      await this.#send(this.#endsOf("source", entry, orders)).catch(this.#warnOfHandover);
    await removeAttachment(ATTACHMENT);
    this.#held = undefined;
    this.#means.changed();
  }

  async #hold(entry: Entry, orders: EntryOrders): Promise<void> {
    const { forwards, gateway, mtu } = orders;
    const address = entry.lan?.address ?? "";
    if (this.#held?.address !== address || !hasHostInterface(ATTACHMENT)) {
      this.#held = undefined;
      this.#filter.forget();
      const own = `${ENTRY_GATEWAY}${CONTAINER_CIDR.slice(CONTAINER_CIDR.indexOf("/"))}`;
      const addresses = Addresses.create({ lan: entry.lan });
      await prepareAttachment(ATTACHMENT, { address: own, mac: MAC, mtu, gateway, addresses });
      const settings = ["ip_forward=1", "conf.all.send_redirects=0", "conf.eth0.send_redirects=0"].map(
        (one) => `net.ipv4.${one}`,
      );
      await mustRun("nsenter", [`--net=${ATTACHMENT.namespacePath}`, "sysctl", "-q", "-w", ...settings]);
    }
    await this.#filter.apply([tableOf(address, forwards), connectionShares(orders.isolated)]);
    this.#filter.redirectDatagrams(forwards, () => [address]);
    if (this.#held?.id === entry.id) return;

    using plug = NetworkPlug.open(ATTACHMENT, { address: ENTRY_GATEWAY, mac: MAC });
    if (entry.previousNode !== "")
      await this.#receive(this.#endsOf("target", entry, orders)).catch(this.#warnOfHandover);
    plug.plugIn();
    await mustRun("ip", ["link", "set", ATTACHMENT.hostInterface, "alias", `${entry.id} ${address}`]);
    this.#held = { id: entry.id, address };
    this.#means.changed();
    for (const ms of ANNOUNCE_AFTER_MS) {
      await delay(ms);
      plug.announce();
    }
  }

  readonly #warnOfHandover = (error: unknown): void =>
    this.#means.logger.warn(
      { err: error },
      "the entry address changes its node without the list of its connections",
    );

  #endsOf(role: StreamEnds["role"], entry: Entry, { peers }: EntryOrders): StreamEnds {
    const { identity, node } = this.#means;
    const peerNode = role === "source" ? entry.node : entry.previousNode;
    const peerKey = peers.find((peer) => peer.node === peerNode)?.streamKey ?? Buffer.alloc(0);
    return { role, migration: `${entry.id}-entry`, node, identity, peerNode, peerKey };
  }

  async #send(ends: StreamEnds): Promise<void> {
    const { streams } = this.#means;
    using plug = NetworkPlug.open(ATTACHMENT, { address: ENTRY_GATEWAY, mac: MAC });
    await using stream = await openSender({
      streams,
      ends,
      signal: this.#end.signal,
      idleTimeoutMs: SENDER_PATIENCE_MS,
    });
    // The next holder is ready. It would drop the answers on a connection that began after the export, and a client that
    // only waits for one would wait for ever. Packets that are lost from here on are sent again.
    plug.unplug();
    await stream.write(exportFlows(ATTACHMENT.namespacePath));
    await stream.finish();
  }

  async #receive(ends: StreamEnds): Promise<void> {
    const { streams } = this.#means;
    await using stream = await openReceiver({
      streams,
      ends,
      signal: this.#end.signal,
      idleTimeoutMs: RECEIVER_PATIENCE_MS,
    });
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of stream.chunks()) {
      bytes += chunk.byteLength;
      if (bytes > MAX_FLOW_BYTES)
        throw new GodwitError("corrupt", "the list of tracked connections is too long");
      chunks.push(Buffer.from(chunk));
    }
    importFlows(ATTACHMENT.namespacePath, Buffer.concat(chunks));
  }

  /** The namespace stays and keeps working, like the containers. */
  [Symbol.dispose](): void {
    this.#end.abort();
  }
}

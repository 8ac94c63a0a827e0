/** Keeps the WireGuard interface through which the tunnel runs while encryption is on. */

import { existsSync, rmSync } from "node:fs";
import { writeFile } from "node:fs/promises";

import type { Logger } from "pino";

import type { Peer } from "../../../proto/gen/godwit/v1/agent.ts";
import { mustRun, runCommand } from "../../../shared/programs/command.ts";
import type { StreamIdentity } from "../../stream/identity.ts";
import { addressFact, type Fact, linkFacts, settingFact } from "./facts.ts";
import { NO_LINK_LOCAL } from "./ipv6.ts";
import { WIREGUARD } from "./names.ts";
import { base64Of, sharedSecret, TunnelKeys } from "./tunnel-keys.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

/** Size of the outer IPv4, UDP and WireGuard headers. */
export const WIREGUARD_OVERHEAD_BYTES = 60;

const UNUSED_ADDRESS = "169.254.53.54/32";
const SETTINGS = `/proc/sys/net/ipv4/conf/${WIREGUARD}`;

const succeeds = (program: string, ...words: string[]): Promise<boolean> =>
  runCommand(program, words).then(
    ({ code }) => code === 0,
    () => false,
  );

/** Checks for WireGuard without loading its module. */
export const hasWireGuard = async (): Promise<boolean> =>
  (await succeeds("wg", "--version")) &&
  (existsSync("/sys/module/wireguard") ||
    (await succeeds("modprobe", "--dry-run", "wireguard")) ||
    (await succeeds("wireguard-go", "--version")));

interface Options {
  readonly node: string;
  readonly stateDir: string;
  readonly identity: StreamIdentity;
  readonly logger: Logger;
}

export class WireGuard {
  readonly #options: Options;
  readonly #keys: TunnelKeys;
  #applied: { readonly publicKey: string; readonly peers: string; readonly mtu: number } | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#keys = new TunnelKeys(options.stateDir);
  }

  /** The public key that this node asks the cluster to pass on. Undefined while encryption is off. */
  get offeredKey(): Buffer | undefined {
    const key = this.#keys.offered;
    return key && Buffer.from(key.publicKey, "base64");
  }

  /** The repair compares the kernel with these facts, which `apply` has set up. */
  get facts(): Fact[] {
    if (this.#applied === undefined) return [];
    return [
      ...linkFacts(WIREGUARD, { state: "up", mtu: this.#applied.mtu }),
      addressFact(WIREGUARD, UNUSED_ADDRESS),
      settingFact(`net/ipv4/conf/${WIREGUARD}/rp_filter`, "2"),
    ];
  }

  /** Makes the next `apply` set up the interface again. Its sessions continue. */
  forget(): void {
    this.#applied = undefined;
  }

  /** Whether the key is old, or the interface is gone. */
  get isDue(): boolean {
    return this.#applied !== undefined && (this.#keys.isDue(Date.now()) || !existsSync(SETTINGS));
  }

  /** Returns true if it has changed something. A new interface has no routes yet. */
  async apply(all: readonly Peer[], underlayMtu: number): Promise<boolean> {
    const { identity, node, stateDir } = this.#options;
    const isNew = !existsSync(SETTINGS);
    const before = isNew ? undefined : this.#applied;
    const own = all.find((peer) => peer.node === node);
    const { privateKey, publicKey } = this.#keys.choose(base64Of(own?.tunnelKey), Date.now());
    // WireGuard identifies peers by key, so skip duplicates: a node that offers another's key must not replace it.
    const peers = Map.groupBy(all, ({ tunnelKey }) => base64Of(tunnelKey))
      .values()
      .flatMap((alike) => (alike.length === 1 ? alike : []))
      .filter((peer) => peer !== own && peer.tunnelKey)
      .toArray();
    const mtu = underlayMtu - WIREGUARD_OVERHEAD_BYTES;
    const now = { publicKey, peers: JSON.stringify(peers), mtu };
    if (before?.publicKey === publicKey && before.peers === now.peers) return false;
    this.#applied = undefined;
    if (isNew) await this.#create();
    // Only the tunnel's packets are routed through this interface, so strict reverse-path filtering would fail. Even
    // loose filtering fails on an interface without an address.
    await mustRun("ip", ["-batch", "-"], {
      input: [
        `link set ${WIREGUARD} mtu ${mtu} ${NO_LINK_LOCAL}`,
        `addr replace ${UNUSED_ADDRESS} scope host dev ${WIREGUARD}`,
        `link set ${WIREGUARD} up`,
      ].join("\n"),
    });
    await writeFile(`${SETTINGS}/rp_filter`, "2");
    const text = [
      `[Interface]\nPrivateKey = ${privateKey}\nListenPort = ${PORTS.wireGuard}`,
      // The keepalive makes a host start a handshake with a new peer at once. Otherwise, a handshake that arrived
      // before the other side knew the key would only be retried after 5 s.
      ...peers.flatMap(({ streamKey, tunnelKey, underlayAddress }) => {
        const secret = sharedSecret(identity, streamKey);
        if (secret === undefined) return [];
        return [
          `[Peer]\nPublicKey = ${base64Of(tunnelKey)}\nPresharedKey = ${secret}\nPersistentKeepalive = 25`,
          `Endpoint = ${underlayAddress}:${PORTS.wireGuard}\nAllowedIPs = ${underlayAddress}/32`,
        ];
      }),
    ].join("\n");
    const { stdout: present } = await mustRun("wg", ["show", WIREGUARD, "public-key"]);
    const file = `${stateDir}/wireguard.conf`;
    await writeFile(file, `${text}\n`, { mode: 0o600 });
    // syncconf keeps the sessions. A new key invalidates them, so setconf then recreates all peers.
    const verb = present.trim() === publicKey ? "syncconf" : "setconf";
    await mustRun("wg", [verb, WIREGUARD, file]).finally(() => rmSync(file));
    this.#applied = now;
    return true;
  }

  async #create(): Promise<void> {
    const { code, stderr } = await runCommand("ip", ["link", "add", WIREGUARD, "type", "wireguard"]);
    if (code === 0) return;
    this.#options.logger.warn(
      { why: stderr.trim() },
      "the kernel has no WireGuard, so the slower wireguard-go encrypts the tunnel",
    );
    await mustRun("wireguard-go", [WIREGUARD]);
  }

  async remove(): Promise<void> {
    this.#applied = undefined;
    if (existsSync(SETTINGS)) await mustRun("ip", ["link", "del", WIREGUARD]);
    if (this.#keys.offered !== undefined) this.#keys.forget();
  }
}

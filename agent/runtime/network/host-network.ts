/** Keeps this host's network as its orders and the directory want it, and connects containers to it. */

import { lookup } from "node:dns/promises";
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import { INGRESS_NAME } from "../../../proto/contract/ingress.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import { ENTRY_GATEWAY } from "../../../proto/contract/network.ts";
import type { Orders } from "../../../proto/contract/orders.ts";
import { directorySubject } from "../../../proto/contract/subjects.ts";
import { type DesiredAllocation, type Peer, type Report, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { DirectoryPage } from "../../../proto/gen/godwit/v1/network.ts";
import type { AgentConfig } from "../../config.ts";
import type { StreamIdentity } from "../../stream/identity.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { capabilitiesOf } from "../container/confinement.ts";
import { listContainers } from "../container/record-store.ts";
import { enlargeTables, SIZES_FOR_ISOLATED } from "./kernel-tables.ts";
import {
  type AttachmentAddress,
  attachmentOf,
  HALF_CLOSED,
  hostInterfaces,
  prepareAttachment,
  removeAttachment,
} from "./attachment.ts";
import { hostIndexOf } from "./container-links.ts";
import { DirectoryFile } from "./directory-file.ts";
import { DirectoryReader } from "../../../proto/contract/directory-reader.ts";
import { EntryGateway } from "./entry-gateway.ts";
import { type Fact, settingFact } from "./facts.ts";
import { HostForwarding } from "./forwarding/forwarding.ts";
import { trackGateways } from "./gateways.ts";
import { HostFirewalls } from "./host-firewalls.ts";
import { checkHostPorts, listeners } from "./host-ports.ts";
import { HAS_IPV6 } from "./ipv6.ts";
import { type LanRoute, LanRoutes } from "./lan-routes.ts";
import { BRIDGE, TUNNEL } from "./names.ts";
import { NEWCOMERS_RULES } from "./newcomers.ts";
import { OverlayNetwork } from "./overlay.ts";
import { PacketFilter, runNft } from "./packet-filter.ts";
import { NetworkRepair } from "./repair.ts";
import { Resolver } from "./resolver/resolver.ts";
import { Upstream } from "./resolver/upstream.ts";
import { hostTable, isLoopback } from "./rules/host-table.ts";
import { lan6Table } from "./rules/lan6-table.ts";
import { linkTable } from "./rules/link-table.ts";
import { clusterForwards, ownForwards } from "./rules/ports.ts";
import { connectionShares } from "./rules/share-tables.ts";
import { creationOf } from "./rules/table.ts";
import { closedTunnel } from "./rules/tunnel-rules.ts";
import { SeveredConnections } from "./severed.ts";
import { TranslationCounter } from "./translated.ts";
import { Tunnel } from "./tunnel.ts";
import { Upkeep } from "./upkeep.ts";
import type { StreamHost } from "../../stream/stream-host.ts";

const LOOPBACK_ROUTING = settingFact(`net/ipv4/conf/${BRIDGE}/route_localnet`, "1");
const TICK_MS = 1_000;
/** The host's own listeners and the addresses of nats-servers are looked up again after this many ticks. */
const TICKS_PER_LOOK = 10;
/** A container that is to start waits this long for the host's network and for its own listing. */
const READY_WITHIN_MS = 15_000;
/** Linux gives a handshake up after a little more than two minutes. */
const HANDSHAKE_MS = 180_000;

interface Means {
  /** True while a moving container is frozen. */
  readonly shouldChoresWait: () => boolean;
  readonly config: AgentConfig;
  readonly connection: NatsConnection;
  readonly streams: StreamHost;
  readonly fence: { readonly isClosed: boolean };
  readonly identity: StreamIdentity;
  readonly logger: Logger;
  /** Called when there is something to report. */
  readonly changed: () => void;
}

/** Whether this host owns the container's LAN address, so that the LAN should send its packets here. */
const isOwned = ({ desired, migration, role }: DesiredAllocation): boolean =>
  desired === DesiredState.RUNNING &&
  (role === Role.OWNER || (role === Role.SOURCE && migration?.switched !== true));

const addressesOn = (name?: string): string[] =>
  Object.entries(networkInterfaces())
    .flatMap(([one, entries = []]) => ((name ?? one) === one ? entries : []))
    .flatMap(({ address, family }) => (family === "IPv4" ? address : []));

export class HostNetwork implements Disposable {
  readonly #means: Means;
  readonly #owned = new DisposableStack();
  readonly #overlay: OverlayNetwork;
  readonly #reader: DirectoryReader;
  readonly #file: DirectoryFile;
  readonly #filter = new PacketFilter();
  readonly #routes = new LanRoutes();
  readonly #tunnel: Tunnel;
  readonly #forwarding: HostForwarding;
  readonly #entry: EntryGateway;
  readonly #resolver: Resolver;
  readonly #firewalls: HostFirewalls;
  readonly #repair: NetworkRepair;
  readonly #severed: SeveredConnections;
  readonly #translations = new TranslationCounter();
  readonly #upkeep: Readonly<
    Record<
      | "overlay"
      | "paths"
      | "probe"
      | "trial"
      | "forwarding"
      | "lookAround"
      | "resolver"
      | "rules"
      | "routes"
      | "entry",
      Upkeep
    >
  >;
  /** The host's end of each container's link, by the container's id. */
  readonly #links = new Map<string, string>();
  /** The time at which each container that has left lately did so. */
  readonly #departed = new Map<string, number>();
  #orders: Orders | undefined;
  /** The value of `#notable` at the last update. */
  #followed: readonly DesiredAllocation[] = [];
  /** This node's address on the container network. Undefined until the bridge has it. */
  #nodeAddress: string | undefined;
  #listening: string[] = [];
  #natsAddresses: string[] = [];
  #settings: Fact[] = [];
  #ticks = 0;
  #wasFenced = false;
  #hasSeenIsolated = false;

  constructor(means: Means) {
    const { changed, config, connection, identity, logger, streams } = (this.#means = means);
    this.#overlay = new OverlayNetwork(config.underlayAddress);
    this.#tunnel = new Tunnel({
      ...means,
      overlay: this.#overlay,
      peers: () => this.peers,
      connectivity: () => (this.#isInformed ? this.#reader.directory.connectivity : undefined),
    });
    this.#forwarding = new HostForwarding(config.stateDir);
    this.#file = this.#owned.use(new DirectoryFile(config.stateDir, logger));
    this.#reader = new DirectoryReader(this.#file.read());
    const upstream = new Upstream(config.nameServers);
    this.#resolver = this.#owned.use(new Resolver(() => this.#reader.directory, upstream, logger));
    const onEntry = (): void => void this.#upkeep.routes.run().then(changed);
    this.#entry = this.#owned.use(
      new EntryGateway({ node: config.node, identity, streams, logger, changed: onEntry }),
    );
    this.#firewalls = this.#owned.use(
      new HostFirewalls(
        logger,
        () => this.#restoreRules(),
        () => void this.#upkeep.forwarding.run(),
      ),
    );
    this.#repair = this.#owned.use(
      new NetworkRepair({
        ...means,
        links: this.#links,
        facts: () =>
          [this.#overlay, this.#tunnel, this.#routes, this.#forwarding, { facts: this.#settings }].flatMap(
            ({ facts }) => facts,
          ),
        entryLink: () => this.#entry.link,
        mtu: () => this.#overlay.mtu,
        addressOf: (record) => this.#addressOf(record),
        isOwned: (id) => this.#allocations.some((one) => one.containerId === id && isOwned(one)),
        setUpAgain: () => this.#setUpAgain(),
      }),
    );
    this.#severed = this.#owned.use(
      new SeveredConnections({
        ...means,
        directory: () => this.#reader.directory,
        containerIds: () => this.#links.keys(),
      }),
    );
    this.#upkeep = {
      overlay: new Upkeep("set up the container network", logger, () => this.#configureOverlay()),
      paths: new Upkeep("route or encrypt the tunnel", logger, () => this.#tunnel.apply()),
      probe: new Upkeep("probe the paths to other hosts", logger, () => this.#probePath()),
      trial: new Upkeep("try encryption", logger, () => this.#tryEncryption()),
      forwarding: new Upkeep("find out what else the host forwards", logger, () => this.#lookAtForwarding()),
      lookAround: new Upkeep("list the host's own ports", logger, () => this.#lookAround()),
      resolver: new Upkeep("start the resolver", logger, () => this.#startResolver()),
      rules: new Upkeep("set the rules of the container network", logger, () => this.#setRules()),
      routes: new Upkeep("route the addresses of the LAN", logger, () => this.#setRoutes()),
      entry: new Upkeep("hold the entry address", logger, () => this.#followEntry()),
    };
    for (const id of listContainers(config))
      if (existsSync(attachmentOf(id).namespacePath)) this.#links.set(id, attachmentOf(id).hostInterface);
    const subscription = connection.subscribe(directorySubject(config.node), {
      callback: (error, message) => (error === null ? this.#takeSlice(message.data) : undefined),
    });
    this.#owned.defer(() => subscription.unsubscribe());
    this.#owned.adopt(
      setInterval(() => this.#tick(), TICK_MS),
      clearInterval,
    );
    void this.#upkeep.resolver.run();
    void this.#upkeep.lookAround.run();
  }

  /** Does not wait for rules and routes, because the next orders may be the switch of a move. */
  async follow(orders: Orders, hasOverlayChanged: boolean): Promise<void> {
    this.#orders = orders;
    if (hasOverlayChanged) await this.#upkeep.overlay.run();
    // Skip needless updates: a move brings several orders, and generating the rules takes longer with each container.
    if (hasOverlayChanged || !isDeepStrictEqual(this.#notable, this.#followed)) void this.#update();
  }

  /** Call this when the fence was lifted. */
  async reopen(): Promise<void> {
    this.#routes.forget();
    await this.#update();
  }

  get fault(): string {
    const faults = [this.#firewalls, this.#repair, this.#translations, ...Object.values(this.#upkeep)].map(
      ({ fault }) => fault,
    );
    return faults.filter(Boolean).join("; ");
  }

  /** All nodes of the cluster, including this one. */
  get peers(): Peer[] {
    return this.#orders?.peers ?? [];
  }

  get nodeAddress(): string | undefined {
    return this.#nodeAddress;
  }

  get proxyAddress(): string | undefined {
    return this.#reader.directory.byName.get(INGRESS_NAME)?.address;
  }

  get tunnelKey(): Buffer | undefined {
    return this.#tunnel.offeredKey;
  }

  /** @param isHurried uses cached values for whatever takes milliseconds to recompute */
  report(isHurried = false): Pick<Report, "directory" | "encryptionTrial" | "entryId" | "translated"> {
    const { directory, position } = this.#reader;
    const translated = this.#isInformed ? this.#translations.count(directory, isHurried) : undefined;
    return {
      directory: position,
      encryptionTrial: this.#tunnel.trial,
      entryId: this.#entry.heldId,
      translated,
    };
  }

  /**
   * Makes a container's network namespace and the rules at its link. It is not plugged in yet.
   * @param makeNamespace see prepareAttachment
   * @param moreRules commands of nft for the namespace
   */
  async attach(
    record: ContainerRecord,
    makeNamespace?: (name: string) => Promise<unknown>,
    moreRules = "",
  ): Promise<void> {
    const { address, addresses, containerId, spec } = record;
    const attachment = attachmentOf(containerId);
    await this.#whenReady();
    // The first rules load the conntrack module, whose sysctls the namespace needs.
    if (this.#links.size === 0) await this.#upkeep.rules.run();
    await checkHostPorts(spec.ports);
    await this.detach(containerId);
    const wanted = this.#addressOf(record);
    await prepareAttachment(attachment, wanted, makeNamespace);
    // Only the rules need the listing, which comes a moment after the orders.
    await this.#whenReady(containerId);
    this.#links.set(containerId, attachment.hostInterface);
    const managesNetwork = capabilitiesOf(spec).includes("CAP_NET_ADMIN");
    const tracked = { address, addresses, managesNetwork, isIsolated: isIsolated(spec) };
    const { rules } = this.#upkeep;
    const inside = NEWCOMERS_RULES + moreRules;
    await Promise.all([
      rules.run(),
      wanted.gateway
        ? trackGateways(attachment, { ...tracked, gateway: wanted.gateway }, inside)
        : runNft(inside, attachment.namespacePath),
    ]);
    if (rules.fault !== "") throw new GodwitError("internal", rules.fault);
  }

  /** Resolves when the container's ports and rules are in force as the present orders and directory have them. */
  async confirmRules(containerId: string): Promise<void> {
    await this.#whenReady(containerId);
    const { rules } = this.#upkeep;
    await rules.run();
    if (rules.fault !== "") throw new GodwitError("internal", rules.fault);
  }

  /**
   * Call this when no process of the container runs. Idempotent. The rules go first, because kernels differ in what
   * becomes of a chain whose interface is gone.
   */
  async detach(containerId: string): Promise<void> {
    if (this.#links.delete(containerId)) {
      this.#departed.set(containerId, performance.now());
      await this.#upkeep.rules.run();
    }
    await removeAttachment(attachmentOf(containerId));
  }

  #addressOf({ address, addresses, mac, spec }: ContainerRecord): AttachmentAddress {
    const gateway = spec.networking === undefined ? undefined : this.#nodeAddress;
    return { address, mac, mtu: this.#overlay.mtu, gateway, addresses };
  }

  /** Returns whether the rules are in force. */
  async #setUpAgain(): Promise<boolean> {
    this.#overlay.forget();
    await this.#upkeep.overlay.run();
    // The kernel removes routes and chains together with their links.
    for (const part of [this.#tunnel, this.#routes, this.#filter]) part.forget();
    await this.#update();
    return this.#upkeep.rules.fault === "";
  }

  /** Whether enough is known to set the rules. Until then, the previous agent's rules stay in force. */
  get #isInformed(): boolean {
    return this.#nodeAddress !== undefined && this.#reader.isFresh;
  }

  /** @param id a container that the directory must list */
  async #whenReady(id?: string): Promise<void> {
    for (const untilMs = performance.now() + READY_WITHIN_MS; performance.now() < untilMs; await delay(10)) {
      const isListed = id === undefined || this.#reader.directory.containers.has(id);
      if (this.#isInformed && isListed) return;
    }
    throw new GodwitError(
      "unavailable",
      this.fault || "the container network of this host is not set up yet",
    );
  }

  #takeSlice(bytes: Uint8Array): void {
    try {
      const taken = this.#reader.take(DirectoryPage.decode(bytes));
      if (taken === "more") this.#means.changed();
      if (taken !== "complete") return;
      this.#severed.follow();
      this.#file.writeSoon(this.#reader.directory);
      void this.#update();
    } catch (error) {
      this.#means.logger.error({ err: error }, "could not read a slice of the directory");
    }
  }

  async #update(): Promise<void> {
    this.#followed = this.#notable;
    // Not awaited: the entry address may be waiting for another host, and nothing else depends on it.
    void this.#upkeep.entry.run();
    const { paths, routes, rules } = this.#upkeep;
    await Promise.all([rules.run(), routes.run(), paths.run()]);
  }

  #tick(): void {
    const { overlay, ...others } = this.#upkeep;
    const isFenced = this.#means.fence.isClosed;
    // No retry while fenced: the overlay would bring up the links that the fence has taken down.
    if (overlay.fault !== "" && !isFenced) void overlay.run().then(() => this.#update());
    for (const upkeep of Object.values(others)) upkeep.retry();
    if (isFenced !== this.#wasFenced || this.#routes.isDue) void this.#upkeep.routes.run();
    this.#wasFenced = isFenced;
    if (this.#tunnel.isDue) void this.#upkeep.paths.run();
    if (this.#means.shouldChoresWait()) return;
    void this.#upkeep.probe.run();
    if (this.#tunnel.isTrialDue) void this.#upkeep.trial.run();
    if (this.#forwarding.lookAtBridges()) void this.#upkeep.rules.run();
    if (this.#isInformed) this.#repair.lookIfDue();
    this.#ticks += 1;
    if (this.#ticks % TICKS_PER_LOOK === 0) void this.#upkeep.lookAround.run();
  }

  async #lookAround(): Promise<void> {
    const hosts = this.#means.config.natsUrl
      .split(",")
      .map((url) => /([^/@:]+)(:\d+)?\/?$/.exec(url.trim())?.[1] ?? "");
    const found = await Promise.all(
      hosts.map((host) => lookup(host, { all: true, family: 4 }).catch(() => [])),
    );
    const before = JSON.stringify([this.#listening, this.#natsAddresses]);
    this.#natsAddresses = [
      ...new Set([...this.#natsAddresses, ...found.flat().map(({ address }) => address)]),
    ];
    this.#listening = (await listeners()).map(({ port, protocol }) => `${protocol} . ${port}`).sort();
    if (JSON.stringify([this.#listening, this.#natsAddresses]) !== before) await this.#upkeep.rules.run();
  }

  async #configureOverlay(): Promise<void> {
    const { network, peers = [] } = this.#orders ?? {};
    if (network === undefined) return;
    await this.#forwarding.recall();
    // The rules wait for the directory, and until then a new tunnel would take anybody's packets.
    if (hostIndexOf(TUNNEL) === 0) {
      await runNft(creationOf(closedTunnel(network.vni)));
      this.#filter.forget();
    }
    await this.#overlay.configure(network, peers);
    this.#nodeAddress = withoutPrefix(network.nodeAddress);
    void this.#upkeep.resolver.run();
  }

  get #vni(): number {
    return this.#orders?.network?.vni ?? 0;
  }

  async #probePath(): Promise<void> {
    if (await this.#tunnel.probe()) await this.#upkeep.paths.run();
  }

  async #tryEncryption(): Promise<void> {
    // The first look needs the rules that note who is heard.
    if (!this.#tunnel.hasTried) await this.#upkeep.rules.run();
    await this.#tunnel.tryEncryption(this.#vni);
  }

  async #lookAtForwarding(): Promise<void> {
    const before = this.#forwarding.guards;
    await this.#forwarding.look().finally(() => {
      if (!isDeepStrictEqual(this.#forwarding.guards, before)) void this.#upkeep.rules.run();
    });
  }

  /** An agent that starts while no leader answers finds the node's address on the bridge. */
  async #startResolver(): Promise<void> {
    const address = this.#nodeAddress ?? addressesOn(BRIDGE)[0];
    if (address !== undefined) await this.#resolver.listen(address);
  }

  #restoreRules(): void {
    this.#filter.forget();
    void this.#upkeep.rules.run();
  }

  get #allocations(): DesiredAllocation[] {
    return [...(this.#orders?.allocations.values() ?? [])].filter(({ discard }) => !discard);
  }

  /** Rules and routes depend on the orders of these containers only. The orders may be ahead of the directory. */
  get #notable(): DesiredAllocation[] {
    const { notable } = this.#reader.directory;
    return this.#allocations.filter(
      ({ containerId, spec }) => notable.has(containerId) || (spec?.ports.length ?? 0) > 0,
    );
  }

  async #setRules(): Promise<void> {
    const nodeAddress = this.#nodeAddress;
    if (nodeAddress === undefined || !this.#isInformed) return;
    const { directory } = this.#reader;
    const allocations = this.#notable;
    const [own, all] = [ownForwards(allocations, directory), clusterForwards(directory)];
    const forwards =
      own.length > 0 ||
      directory.connectivity.entry ||
      directory.containers.values().some(({ networking }) => networking);
    const forwards6 =
      HAS_IPV6 && directory.notable.values().some(({ addresses }) => addresses?.lan?.address6);
    const families = [...(forwards ? ["ip" as const] : []), ...(forwards6 ? ["ip6" as const] : [])];
    await this.#forwarding.claim(families);
    const peers = this.peers.map((peer) => peer.underlayAddress);
    const present = hostInterfaces();
    const links = new Map(this.#links.entries().filter(([, name]) => present.has(name)));
    for (const [id, atMs] of this.#departed)
      if (performance.now() - atMs > HANDSHAKE_MS) this.#departed.delete(id);
    const view = {
      nodeAddress,
      departed: [...this.#departed.keys()],
      directory,
      allocations,
      links,
      peers,
      hosts: [...peers, ...this.#natsAddresses],
      guards: this.#forwarding.guards,
      listening: this.#listening,
      vni: this.#vni,
    };
    const isolated = directory.isolatedAddresses;
    await this.#filter.apply([
      hostTable(view, own, all),
      linkTable(view),
      lan6Table(view),
      connectionShares(isolated, this.#hasSeenIsolated),
    ]);
    // This must come after the rules are applied, because they load the conntrack module.
    if (isolated.length > 0) this.#enlargeTables();
    const [halfClosed, seconds] = [`/proc/sys/${HALF_CLOSED[0]}`, HALF_CLOSED[1]];
    if (Number(await readFile(halfClosed, "utf8")) < seconds) await writeFile(halfClosed, String(seconds));
    this.#filter.redirectDatagrams([...own, ...all], addressesOn);
    // These sysctls are safe only once the rules are in force.
    this.#forwarding.turnOn(families);
    const settings = [...own, ...all].some(isLoopback) ? [LOOPBACK_ROUTING] : [];
    for (const setting of settings) await writeFile(...setting);
    this.#settings = settings;
  }

  #enlargeTables(): void {
    if (this.#hasSeenIsolated) return;
    this.#hasSeenIsolated = true;
    for (const reason of enlargeTables(SIZES_FOR_ISOLATED))
      this.#means.logger.warn(
        { reason },
        "could not enlarge a table of the kernel; one container may fill it",
      );
  }

  async #setRoutes(): Promise<void> {
    // The fence has taken the bridge down, and other hosts may have the addresses by now.
    if (this.#means.fence.isClosed) return await this.#routes.apply([], false);
    if (!this.#isInformed) return;
    const { connectivity, notable, services } = this.#reader.directory;
    const owned = new Set(this.#notable.filter(isOwned).map(({ containerId }) => containerId));
    const routes: LanRoute[] = [];
    for (const { address, addresses, id } of notable.values())
      if (addresses?.lan !== undefined)
        routes.push({ lan: addresses.lan, via: address, isOwned: owned.has(id) });
    const { entry } = connectivity;
    if (entry?.lan !== undefined)
      routes.push({ lan: entry.lan, via: ENTRY_GATEWAY, isOwned: this.#entry.answersFor(entry) });
    await this.#routes.apply(routes, services.size > 0, this.#nodeAddress);
  }

  async #followEntry(): Promise<void> {
    if (this.#nodeAddress === undefined || !this.#reader.isFresh) return;
    const { directory } = this.#reader;
    const { entry } = directory.connectivity;
    await this.#entry.follow({
      entry,
      forwards: entry?.node === this.#means.config.node ? clusterForwards(directory) : [],
      isolated: entry?.node === this.#means.config.node ? directory.isolatedAddresses : [],
      peers: this.peers,
      gateway: this.#nodeAddress,
      mtu: this.#overlay.mtu,
    });
  }

  [Symbol.dispose](): void {
    this.#owned.dispose();
  }
}

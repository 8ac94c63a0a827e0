/** Keeps the tunnel's way between hosts as the cluster wants it: in the clear, through WireGuard, or in a stage between. */

import type { Logger } from "pino";

import { usesWireGuard } from "../../../proto/contract/network.ts";
import type { Peer } from "../../../proto/gen/godwit/v1/agent.ts";
import { type Connectivity, EncryptionStage, EncryptionTrial } from "../../../proto/gen/godwit/v1/network.ts";
import type { AgentConfig } from "../../config.ts";
import type { StreamIdentity } from "../../stream/identity.ts";
import { sendProbes, unheardAmong } from "./encryption-trial.ts";
import type { Fact } from "./facts.ts";
import { type OverlayNetwork, VXLAN_OVERHEAD_BYTES } from "./overlay.ts";
import { base64Of } from "./tunnel-keys.ts";
import { type Paths, TunnelPaths } from "./tunnel-paths.ts";
import { WireGuard } from "./wireguard.ts";

/** A host counts as heard for several of these intervals (rules/tunnel-rules.ts). */
const TRY_EVERY_MS = 3_000;
const MAX_UNHEARD = 3;

interface Means {
  readonly config: AgentConfig;
  readonly identity: StreamIdentity;
  readonly logger: Logger;
  readonly overlay: OverlayNetwork;
  /** Returns all nodes, including this one. */
  readonly peers: () => readonly Peer[];
  /** Returns undefined until the host knows it. */
  readonly connectivity: () => Connectivity | undefined;
  /** Called when there is something to report. */
  readonly changed: () => void;
}

export class Tunnel {
  readonly #means: Means;
  readonly #wireGuard: WireGuard;
  readonly #paths: TunnelPaths;
  /** The stage whose routes are in force. */
  #stage: EncryptionStage = EncryptionStage.UNSPECIFIED;
  #hearing: Omit<EncryptionTrial, "stage"> | undefined;
  #triedAtMs = -Infinity;

  constructor(means: Means) {
    const { config, identity, logger } = (this.#means = means);
    this.#wireGuard = new WireGuard({ node: config.node, stateDir: config.stateDir, identity, logger });
    this.#paths = new TunnelPaths(config.underlayAddress, logger);
  }

  get facts(): Fact[] {
    return [...this.#wireGuard.facts, ...this.#paths.facts];
  }

  get offeredKey(): Buffer | undefined {
    return this.#wireGuard.offeredKey;
  }

  /** Whether `apply` has work although nothing has changed in the cluster. */
  get isDue(): boolean {
    return this.#wireGuard.isDue;
  }

  /** Makes the next `apply` set up everything again. */
  forget(): void {
    this.#wireGuard.forget();
    this.#paths.forget();
  }

  get #others(): Peer[] {
    return this.#means.peers().filter((peer) => peer.underlayAddress !== this.#means.config.underlayAddress);
  }

  get #wanted(): Paths {
    const { encryption, stage } = this.#means.connectivity() ?? {};
    return {
      hosts: [...new Set(this.#others.map((peer) => peer.underlayAddress))],
      isEncrypted: encryption === true || stage === EncryptionStage.SENDING,
      underlayMtu: this.#means.overlay.underlayMtu,
    };
  }

  /** Calls must not overlap. */
  async apply(): Promise<void> {
    const { changed, overlay, peers } = this.#means;
    const connectivity = this.#means.connectivity();
    if (connectivity === undefined) return;
    const paths = this.#wanted;
    const key = base64Of(this.offeredKey);
    const setWireGuard = async (): Promise<void> => {
      if (!usesWireGuard(connectivity)) await this.#wireGuard.remove();
      else if (await this.#wireGuard.apply(peers(), paths.underlayMtu)) this.#paths.forget();
    };
    if (paths.isEncrypted) await setWireGuard();
    await this.#paths.apply(paths);
    await overlay.fitInto(this.#paths.smallestMtu(paths));
    // The clear tunnel must not depend on WireGuard.
    if (!paths.isEncrypted) await setWireGuard();
    this.#stage = connectivity.stage ?? EncryptionStage.UNSPECIFIED;
    if (base64Of(this.offeredKey) !== key) changed();
  }

  /** Probes the MTU of a path, if one is due. Returns true if `apply` should follow. */
  probe(): Promise<boolean> {
    return this.#paths.probe(this.#wanted);
  }

  /** The host reports this while the cluster may turn encryption on by itself. */
  get trial(): EncryptionTrial | undefined {
    const connectivity = this.#means.connectivity();
    if (connectivity === undefined || this.#means.config.autoEncrypt === false) return undefined;
    if (connectivity.encryption === true || connectivity.stage === EncryptionStage.DECLINED) return undefined;
    return this.#hearing === undefined ? EncryptionTrial.create() : { ...this.#hearing, stage: this.#stage };
  }

  get #isOnTrial(): boolean {
    const connectivity = this.#means.connectivity();
    return connectivity !== undefined && connectivity.encryption !== true && usesWireGuard(connectivity);
  }

  get hasTried(): boolean {
    return this.#hearing !== undefined;
  }

  get isTrialDue(): boolean {
    return this.#isOnTrial && performance.now() - this.#triedAtMs > TRY_EVERY_MS;
  }

  /** Sends probes through WireGuard, and finds out whose probes have arrived. */
  async tryEncryption(vni: number): Promise<void> {
    if (!this.#isOnTrial) return;
    this.#triedAtMs = performance.now();
    const { config, overlay } = this.#means;
    const others = this.#others;
    const fitting = this.#paths.smallestMtu({ ...this.#wanted, isEncrypted: true });
    try {
      sendProbes(config.underlayAddress, others, vni, Math.min(fitting, overlay.mtu + VXLAN_OVERHEAD_BYTES));
      const unheard = await unheardAmong(others);
      this.#hearing = { heard: others.length - unheard.length, unheard: unheard.slice(0, MAX_UNHEARD) };
    } catch (error) {
      this.#hearing = undefined;
      // The rules forget who was heard when the trial ends.
      if (this.#isOnTrial) throw error;
    }
  }
}

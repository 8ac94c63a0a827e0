/** Makes and replaces the keys with which this host encrypts its tunnel. */

import { diffieHellman, generateKeyPairSync, hkdfSync } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";

import { publicKeyFrom, type StreamIdentity } from "../../stream/identity.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";

/** Lifetime of the static key. WireGuard itself rotates its session keys every two minutes. */
export const KEY_LIFE_MS = 7 * 24 * 3_600_000;

/** Both keys are in base64, as WireGuard reads them. */
export interface TunnelKey {
  readonly privateKey: string;
  readonly publicKey: string;
  readonly madeAtMs: number;
}

export const base64Of = (bytes: Uint8Array = new Uint8Array()): string =>
  Buffer.from(bytes).toString("base64");

function makeKey(madeAtMs: number): TunnelKey {
  const { d = "", x = "" } = generateKeyPairSync("x25519").privateKey.export({ format: "jwk" });
  const convert = (text: string): string => base64Of(Buffer.from(text, "base64url"));
  return { privateKey: convert(d), publicKey: convert(x), madeAtMs };
}

/**
 * Returns a secret that only this host and the owner of that stream key can derive. The cluster pins stream keys, so
 * somebody who can only send reports in a node's name cannot substitute a tunnel key of their own. Undefined means that
 * the stream key is unusable.
 */
export function sharedSecret({ privateKey }: StreamIdentity, streamKey: Uint8Array): string | undefined {
  try {
    const secret = diffieHellman({ privateKey, publicKey: publicKeyFrom(streamKey) });
    return base64Of(new Uint8Array(hkdfSync("sha256", secret, "", "godwit tunnel", 32)));
  } catch {
    return undefined;
  }
}

/**
 * A new key is first only offered. The host keeps using the old one until the cluster names the new one among the
 * peers, because that is when the other hosts learn of it too. So no key changes while no leader answers.
 */
export class TunnelKeys {
  readonly #path: string;
  /** The newest comes last. */
  #keys: readonly TunnelKey[];

  constructor(stateDir: string) {
    this.#path = `${stateDir}/tunnel-keys.json`;
    try {
      this.#keys = [...(JSON.parse(readFileSync(this.#path, "utf8")) as TunnelKey[])];
    } catch {
      // A key can be replaced at any time, so a file that is missing or damaged is no loss.
      this.#keys = [];
    }
  }

  get offered(): TunnelKey | undefined {
    return this.#keys.at(-1);
  }

  isDue(nowMs: number): boolean {
    return Math.abs(nowMs - (this.offered?.madeAtMs ?? -Infinity)) > KEY_LIFE_MS;
  }

  /**
   * Returns the key to use now, makes a new one if it is time, and forgets those that are out of use.
   * @param known the public key that the cluster has for this node
   */
  choose(known: string, nowMs: number): TunnelKey {
    const inUse = this.#keys.find(({ publicKey }) => publicKey === known);
    const offered = this.offered === undefined || this.isDue(nowMs) ? makeKey(nowMs) : this.offered;
    const keys = inUse === undefined || inUse === offered ? [offered] : [inUse, offered];
    if (JSON.stringify(keys) !== JSON.stringify(this.#keys)) {
      replaceFileSync(this.#path, JSON.stringify(keys), "unsynced");
      this.#keys = keys;
    }
    return inUse ?? offered;
  }

  forget(): void {
    rmSync(this.#path, { force: true });
    this.#keys = [];
  }
}

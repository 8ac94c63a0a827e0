/**
 * Keeps the public keys of the login provider, also on disk. The provider may run in the cluster, and die with the machine
 * of the leader, so every API must be able to check a token without it.
 */

import { readFile } from "node:fs/promises";

import { createLocalJWKSet, type JSONWebKeySet, type JWTVerifyGetKey } from "jose";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { replaceFile } from "../../../shared/files/replace-file.ts";
import { fetchOutside } from "../../../shared/net/outbound.ts";
import { discover, type OidcConfig } from "../../client/oidc.ts";

/** A key that the provider has withdrawn is trusted for this long at most, if the provider can be reached. */
const REFRESH_MS = 600_000;
/** Tokens that name unknown keys cause no more than one request in this time. */
const COOLDOWN_MS = 30_000;
const ANSWER_WITHIN_MS = 5_000;

export interface Keys {
  readonly issuer: string;
  readonly find: JWTVerifyGetKey;
}

interface Stored {
  /** The issuer as the configuration names it. */
  readonly configured: string;
  readonly issuer: string;
  readonly set: JSONWebKeySet;
}

export class ProviderKeys {
  readonly #config: OidcConfig;
  #known: Keys | undefined;
  #fetching: Promise<Keys> | undefined;
  #askedAtMs = -Infinity;
  #store: (stored: Stored) => Promise<void> = () => Promise.resolve();

  constructor(config: OidcConfig) {
    this.#config = config;
  }

  /** Loads the keys that are cached on disk, and keeps them and their file up to date. It does not wait for the provider. */
  async keepIn(path: string, warn: (error: unknown) => void): Promise<Disposable> {
    this.#store = (stored) => replaceFile(path, JSON.stringify(stored), "synced").catch(warn);
    try {
      const { configured, issuer, set } = JSON.parse(await readFile(path, "utf8")) as Stored;
      if (configured === this.#config.issuer) this.#known = { issuer, find: createLocalJWKSet(set) };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") warn(error);
    }
    const refresh = (): void => void this.#refresh().catch(warn);
    refresh();
    return setInterval(refresh, REFRESH_MS).unref();
  }

  /** @param areLacking a token names a key that is not among the known ones */
  async get(areLacking = false): Promise<Keys> {
    const mayAsk = this.#fetching !== undefined || performance.now() - this.#askedAtMs >= COOLDOWN_MS;
    return this.#known === undefined || (areLacking && mayAsk) ? await this.#refresh() : this.#known;
  }

  #refresh(): Promise<Keys> {
    return (this.#fetching ??= this.#fetch().finally(() => (this.#fetching = undefined)));
  }

  async #fetch(): Promise<Keys> {
    this.#askedAtMs = performance.now();
    const { issuer, jwks_uri: url = "" } = (await discover(this.#config)).serverMetadata();
    try {
      const response = await fetchOutside(url, {
        redirect: "manual",
        signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
      });
      if (!response.ok) throw new Error(`it answered with status ${response.status}`);
      const set = (await response.json()) as JSONWebKeySet;
      this.#known = { issuer, find: createLocalJWKSet(set) };
      await this.#store({ configured: this.#config.issuer, issuer, set });
      return this.#known;
    } catch (cause) {
      throw new GodwitError("refused", `cannot get the keys of ${issuer}: ${messageOf(cause)}`, { cause });
    }
  }
}

/** Keeps track of when the certificates that this API uses expire, and those of its nats-servers. */

import { type Expiries, expiriesOf, natsExpiries } from "../../shared/net/certificate-expiry.ts";
import type { ApiConfig } from "./config.ts";

const ASK_EVERY_MS = 60_000;

type Config = Pick<ApiConfig, "natsTls" | "natsUrl" | "tls" | "webTls">;

export class CertificateWatch implements Disposable {
  readonly #config: Config;
  /** The API serves these until it is restarted, whatever their files contain by then. */
  readonly #served: Expiries;
  readonly #timer = setInterval(() => void this.#askServers(), ASK_EVERY_MS).unref();
  #ofServers: Expiries = {};

  constructor(config: Config) {
    this.#config = config;
    this.#served = { ...expiriesOf(config.webTls), ...expiriesOf(config.tls) };
    void this.#askServers();
  }

  readonly expiries = (): Expiries => ({
    ...expiriesOf(this.#config.natsTls),
    ...this.#served,
    ...this.#ofServers,
  });

  async #askServers(): Promise<void> {
    const { natsTls, natsUrl } = this.#config;
    if (natsTls !== undefined) this.#ofServers = await natsExpiries(natsUrl, natsTls);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

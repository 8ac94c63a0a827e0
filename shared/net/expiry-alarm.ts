/** Logs which expired certificate keeps a daemon from NATS, for as long as it has no connection. */

import { expiredForNats, type TlsFiles } from "./certificate-expiry.ts";

const EVERY_MS = 30_000;

export class ExpiryAlarm implements Disposable {
  readonly #check: () => Promise<void>;
  #timer: NodeJS.Timeout | undefined;

  constructor({ natsTls, natsUrl }: { natsUrl: string; natsTls?: TlsFiles }, say: (message: string) => void) {
    this.#check = async () => {
      const expired = await expiredForNats(natsUrl, natsTls);
      if (expired !== undefined && this.#timer !== undefined) say(`cannot connect to NATS: ${expired}`);
    };
  }

  setConnected(isConnected: boolean): void {
    clearInterval(this.#timer);
    this.#timer = isConnected ? undefined : setInterval(() => void this.#check(), EVERY_MS).unref();
    if (!isConnected) void this.#check();
  }

  [Symbol.dispose](): void {
    this.setConnected(true);
  }
}

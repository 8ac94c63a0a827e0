/** A host for streams on the loopback interface, for tests. */

import type { NatsAccess } from "../nats-line.ts";
import { StreamHost, type StreamHostOptions } from "../stream-host.ts";

export const accessTo = (port: number, info?: object): NatsAccess => ({
  name: "test",
  connection: { getServer: () => `127.0.0.1:${port}`, info } as NatsAccess["connection"],
});

export class TestHost extends StreamHost {
  /** The reasons in all warnings. */
  readonly warnings: string[];

  /** @param natsPort port of a nats-server on 127.0.0.1 */
  constructor(natsPort: number, options: Partial<StreamHostOptions> = {}) {
    const warnings: string[] = [];
    const logger = { warn: (fields: unknown) => void warnings.push((fields as { why: string }).why) };
    super({ nats: accessTo(natsPort), address: "127.0.0.1", directPort: 0, logger, ...options });
    this.warnings = warnings;
  }
}

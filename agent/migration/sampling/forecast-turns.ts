/** Limits the forecasts that a host makes, so that no tenant uses up the turns of others, or the agent's time. */

import { GodwitError } from "../../../shared/error.ts";
import { TokenBucket } from "../../stream/token-bucket.ts";

/** Each forecast measures a container for about a second. */
const MAX_AT_A_TIME = 8;
/** Rate limit on the time that a tenant's forecasts take. The burst is enough for the plan of a drain. */
const TENANTS_MS = { aSecond: 250, burst: 300_000 };

export class ForecastTurns {
  readonly #accounts = new Map<string | undefined, { underWay: number; readonly time: TokenBucket }>();

  /** @throws GodwitError `unavailable`, with which a move goes ahead without a forecast */
  take(tenant: string | undefined): Disposable {
    const beganMs = performance.now();
    const account = this.#accounts.getOrInsert(tenant, {
      underWay: 0,
      time: new TokenBucket(TENANTS_MS.aSecond, TENANTS_MS.burst),
    });
    if (account.underWay >= MAX_AT_A_TIME)
      throw new GodwitError(
        "unavailable",
        "too many forecasts are being made at once; try again in a moment",
      );
    if (account.time.waitMs(beganMs) > 0)
      throw new GodwitError(
        "unavailable",
        "its project has used up its time for forecasts on this host; try again later",
      );
    account.underWay += 1;
    return {
      [Symbol.dispose]: () => {
        account.underWay -= 1;
        if (tenant !== undefined) account.time.spend(performance.now() - beganMs, performance.now());
      },
    };
  }
}

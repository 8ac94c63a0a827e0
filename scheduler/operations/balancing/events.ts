/** The events of the balancer. */

import type { BalanceForecast } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatPercent, formatPoints, someOf } from "../../model/quantity.ts";
import { event, type Events } from "../event.ts";

const SUBJECT = "balancer";
const policyName = (policy: string): string => policy.replace(/^BALANCE_POLICY_/, "").toLowerCase();

/** Example: "cpu n1 87% → n2 12%, gains 40 points, blackout about 120 ms" */
export const forecastText = (from: string, to: string, forecast: BalanceForecast): string =>
  `${forecast.cause === undefined ? "" : `${forecast.cause} `}${from} ${formatPercent(forecast.fromLoad)} → ${to} ${formatPercent(forecast.toLoad)}, gains ${formatPoints(forecast.predictedGain)}, blackout about ${Math.round(forecast.blackoutMs)} ms`;

export const events: Events = {
  balanceSet: ({ settings }) =>
    event(
      "balance.set",
      SUBJECT,
      `policy ${policyName(settings?.policy ?? "")}${settings?.savePower ? ", saves power" : ""}`,
    ),
  balancePaused: ({ reason }) => event("balance.paused", SUBJECT, reason),
  balanceMeasured({ migrationId, outcome }, { state }) {
    const migration = state.migrations[migrationId];
    if (migration?.balance === undefined || outcome === undefined) return [];
    const predicted = formatPoints(migration.balance.predictedGain);
    const message =
      outcome.remark === ""
        ? `${migrationId} ${migration.from} → ${migration.to}: gained ${formatPoints(outcome.actualGain)} of ${predicted}${outcome.missed ? ": missed" : ""}`
        : `${migrationId} ${migration.from} → ${migration.to}: ${outcome.remark} (expected ${predicted})`;
    return event("balance.measured", migration.containerName, message);
  },
  balanceAdvised({ moves }) {
    if (moves.length === 0) return event("balance.advised", SUBJECT, "no move advised any more");
    const advice = moves.map(({ container, forecast, from, to }) =>
      forecast === undefined ? container : `${container} (${forecastText(from, to, forecast)})`,
    );
    return event("balance.advised", SUBJECT, `move ${someOf(advice)}`);
  },
};

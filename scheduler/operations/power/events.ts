/** The events of saving power. "power.off" is declared with the events of nodes, because an expired lease causes it. */

import { PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import { event, type Events } from "../event.ts";

export const events: Events = {
  powerChanged({ from, node, reason, to }) {
    switch (to) {
      case PowerPhase.EMPTYING:
        return event("power.emptying", node, reason);
      case PowerPhase.STOPPING:
        return event("power.stopping", node, reason);
      case PowerPhase.STARTING:
        return event("power.waking", node, reason);
      case PowerPhase.STILL_ON:
        return event("power.failed", node, `did not go off: ${reason}`);
      case PowerPhase.STILL_OFF:
        return from === to ? [] : event("power.failed", node, `did not wake: ${reason}`);
      case PowerPhase.OFF:
        return [];
      case PowerPhase.UNSPECIFIED:
        return event("power.on", node, reason);
    }
  },
  nodePowerSet: ({ exempt, node }) =>
    exempt === undefined
      ? []
      : event("power.exempt", node, exempt ? "always stays on" : "may be switched off"),
};

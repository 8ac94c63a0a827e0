/** Keeps a host that forwards only for Godwit from becoming a router between its other networks. Pure. */

import { BRIDGE } from "../names.ts";
import type { Chain } from "./table.ts";

/**
 * Returns the chain by its name, if the host needs it. What it accepts must still pass all other chains of the hook.
 * @param passages matches of what other programs forward; undefined if the host forwards anyway
 */
export const forwardGuard = (passages: readonly string[] | undefined): [string, Chain][] =>
  passages === undefined
    ? []
    : [
        [
          "foreign",
          {
            hook: "filter hook forward priority 10",
            rules: [
              `iifname "${BRIDGE}" accept`,
              `oifname "${BRIDGE}" accept`,
              "ct state established,related accept",
              // Somebody has forwarded this port on purpose.
              "ct status dnat accept",
              ...passages.map((match) => `${match} accept`),
              "drop",
            ],
          },
        ],
      ];

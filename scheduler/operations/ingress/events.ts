/** The events of the ingress. */

import { authorityWords } from "../../../proto/contract/ingress.ts";
import { event, type Events } from "../event.ts";

export const events: Events = {
  ingressSet: ({ settings }) =>
    event("ingress.changed", "cluster", settings ? `certificates from ${authorityWords(settings)}` : "off"),
};

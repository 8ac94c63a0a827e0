/** The events of access. */

import { grantsText } from "../../../proto/contract/rights.ts";
import { event, type Events } from "../event.ts";

export const events: Events = {
  bindingSet: ({ binding }) => event("access.set", binding?.subject ?? "", grantsText(binding?.grants ?? [])),
  bindingRemoved: ({ subject }) => event("access.removed", subject),
};

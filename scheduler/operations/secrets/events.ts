/** The events of secrets and configuration files. */

import type { SecretRef } from "../../../proto/gen/godwit/v1/secret.ts";
import { event, type EventDraft, type Events } from "../event.ts";

const about = (secret: SecretRef | undefined, kind: string): EventDraft[] =>
  secret === undefined ? [] : [{ ...event(kind, secret.name), project: secret.project }];

export const events: Events = {
  secretSet: ({ earlier, secret }) =>
    earlier === true ? [] : about(secret, secret?.config ? "config.set" : "secret.set"),
  secretRemoved: ({ secret }) => about(secret, secret?.config ? "config.removed" : "secret.removed"),
};

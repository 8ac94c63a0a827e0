/** Warns of services that replicas of volumes do not protect. Pure. */

import type { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import { FailoverPolicy, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";

/** A compose service without `restart` never restarts, and few people know that this also rules out failover. */
export const failoverNotice = ({ name, template }: ServiceSpec): string | undefined =>
  template?.restart === RestartPolicy.NEVER && template.failover !== FailoverPolicy.NEVER
    ? `service ${name} will not fail over, because it never restarts: give it "restart: always"`
    : undefined;

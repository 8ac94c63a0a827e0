/** The scheduler's interface for letting hosts in. */

import type { HostAdmitted, HostInvited } from "../proto/gen/godwit/v1/membership.ts";

export interface Admissions {
  invite(invited: HostInvited): Promise<void>;
  admit(admitted: HostAdmitted): Promise<void>;
}

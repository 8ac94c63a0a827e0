/** Invitations, with which hosts join. */

import type { HostAdmitted, HostInvited } from "../../../proto/gen/godwit/v1/membership.ts";
import { command } from "../../state/command.ts";
import { allow, Operations } from "../operations.ts";
import { invitationCheck } from "../../state/rules/invitations.ts";

export class InvitationOperations extends Operations {
  async create(invited: HostInvited): Promise<void> {
    await this.record(command("hostInvited", invited));
  }

  /** Uses up an invitation, and records the key of the host that joins with it. */
  async redeem(joining: HostAdmitted): Promise<void> {
    allow(invitationCheck(this.cluster, joining, this.context.nowMs()));
    await this.record(command("hostAdmitted", joining));
  }
}

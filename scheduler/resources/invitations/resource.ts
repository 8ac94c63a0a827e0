/** Carries out the API's calls about invitations; `apply` makes the final decision. */

import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../plan/command.ts";
import type { Admissions } from "../../public-admissions.ts";
import { admissionCheck } from "./commands.ts";
import type { Cluster } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";

interface Options {
  readonly cluster: Cluster;
  readonly propose: (command: Command) => Promise<Outcome>;
  readonly logVersion: () => number;
  readonly nowMs: () => number;
}

export const admissionOperations = ({ cluster, logVersion, nowMs, propose }: Options): Admissions => ({
  async invite(invited) {
    checkUpgraded(logVersion(), SINCE.v0_2);
    allow(await propose(command("hostInvited", invited)));
  },
  async admit(admitted) {
    allow(admissionCheck(cluster, admitted, nowMs()));
    allow(await propose(command("hostAdmitted", admitted)));
  },
});

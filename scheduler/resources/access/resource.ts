/** Carries out the API's calls about access, the audit trail, hooks and secrets; `apply` makes the final decision. */

import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../plan/command.ts";
import type { Access } from "../../public-access.ts";
import type { Outcome } from "../../state/rejection.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";
import { asRequested } from "../../leader/requests/request.ts";

interface Options {
  readonly propose: (command: Command) => Promise<Outcome>;
  readonly logVersion: () => number;
}

export function accessOperations({ logVersion, propose }: Options): Access {
  const commit = async (proposed: Command): Promise<void> => {
    checkUpgraded(logVersion(), SINCE.v0_2);
    allow(await propose(proposed));
  };
  return {
    isSupported: () => logVersion() >= SINCE.v0_2,
    set: (binding) => commit(asRequested(command("bindingSet", { binding }))),
    remove: (subject) => commit(asRequested(command("bindingRemoved", { subject }))),
    // These three leave the request's id to the change that the client has asked for.
    beginCall: (record) => commit(command("callBegun", { record })),
    endCall: (end) => commit(command("callEnded", end)),
    advanceHook: (advance) => commit(command("hookAdvanced", advance)),
    setSecret: (secret) => commit(asRequested(command("secretSet", { secret }))),
    removeSecret: (secret) => commit(asRequested(command("secretRemoved", { secret }))),
  };
}

/** Whether a command only keeps records, so that the planners need not look at it. */
export const isBookkeeping = ({ command: one }: Command): boolean =>
  one?.$case === "callBegun" || one?.$case === "callEnded" || one?.$case === "hookAdvanced";

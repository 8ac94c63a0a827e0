/** Commands of invitations, and of the hosts that use them. */

import { isName } from "../../../proto/contract/ids.ts";
import type { HostAdmitted, HostInvited } from "../../../proto/gen/godwit/v1/membership.ts";
import type { Cluster } from "../cluster.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";

const LONGEST_SECONDS = 24 * 3_600;
const MAX_INVITATIONS = 1_000;
const isHash = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

export const hostInvited = (
  { state }: Cluster,
  { secretHash, validSeconds }: HostInvited,
  { atMs }: ApplyContext,
): Outcome => {
  if (!isHash(secretHash)) return reject("invalid", "the invitation has no secret");
  if (validSeconds < 1 || validSeconds > LONGEST_SECONDS)
    return reject("invalid", "an invitation can be valid for one second up to 24 hours");
  const all = Object.entries(state.invitations);
  const expired = all.filter(([, untilMs]) => untilMs < atMs);
  if (all.length - expired.length >= MAX_INVITATIONS)
    return reject("exhausted", `${MAX_INVITATIONS} invitations are open already`);
  for (const [hash] of expired) delete state.invitations[hash];
  state.invitations[secretHash] = atMs + validSeconds * 1_000;
  return undefined;
};

/** The leader asks this before it writes to the log, because anybody can try to join. */
export const invitationCheck = (
  { state }: Cluster,
  { keyHash, node, secretHash }: HostAdmitted,
  atMs: number,
): Outcome => {
  if ((state.invitations[secretHash] ?? -1) < atMs)
    return reject(
      "refused",
      "the token was used already or has expired; 'godwit node invite' prints a new one",
    );
  if (!isName(node) || !isHash(keyHash)) return reject("invalid", "the host has no valid name or key");
  // The name of a host that used an invitation but never reported is still free.
  if (state.nodes[node] !== undefined)
    return reject("exists", `there is a node named ${node} already: give --name, or remove that node first`);
  return undefined;
};

export const hostAdmitted = (cluster: Cluster, joining: HostAdmitted, { atMs }: ApplyContext): Outcome => {
  const refused = invitationCheck(cluster, joining, atMs);
  if (refused !== undefined) return refused;
  delete cluster.state.invitations[joining.secretHash];
  cluster.state.hostKeys[joining.node] = joining.keyHash;
  return undefined;
};

/** Commands of bindings, and of the hooks' positions. */

import { isName } from "../../../proto/contract/ids.ts";
import { checkGrant, checkSubject } from "../../../proto/contract/rights.ts";
import type { BindingRemoved, BindingSet, HookAdvanced } from "../../../proto/gen/godwit/v1/access.ts";
import type { Cluster } from "../cluster.ts";
import { type ApplyContext, type Outcome, outcomeOf, reject } from "../rejection.ts";
import { indexSpelling } from "../spellings.ts";

const MAX_BINDINGS = 10_000;
const MAX_GRANTS = 100;

export const bindingSet = (
  { index, state }: Cluster,
  { binding }: BindingSet,
  { atMs }: ApplyContext,
): Outcome => {
  if (binding === undefined) return reject("invalid", "no binding given");
  const { grants, secretHash, subject } = binding;
  if (grants.length > MAX_GRANTS) return reject("invalid", `one name can have at most ${MAX_GRANTS} roles`);
  const invalid = outcomeOf(() => {
    checkSubject(subject);
    grants.forEach(checkGrant);
  });
  if (invalid !== undefined) return invalid;
  const known = state.bindings[subject];
  if (known !== undefined && secretHash !== "")
    return reject("exists", `${subject} exists already: revoke it, or choose another name`);
  if (known === undefined && secretHash === "" && subject.startsWith("token:"))
    return reject("not-found", `there is no ${subject}: "godwit token ls" lists them`);
  if (known === undefined && Object.keys(state.bindings).length >= MAX_BINDINGS)
    return reject("exhausted", `there are ${MAX_BINDINGS} tokens and other names already: remove some`);
  // A token keeps its secret and its expiry time when it gets other roles.
  state.bindings[subject] = { ...(known ?? binding), grants, setAtMs: atMs };
  indexSpelling(index.spellings, subject, 1);
  return undefined;
};

export const bindingRemoved = ({ index, state }: Cluster, { subject }: BindingRemoved): Outcome => {
  if (state.bindings[subject] === undefined)
    return reject("not-found", `there is no ${subject}: "godwit access ls" lists all names`);
  delete state.bindings[subject];
  indexSpelling(index.spellings, subject, -1);
  return undefined;
};

export const hookAdvanced = ({ state }: Cluster, { name, position }: HookAdvanced): Outcome => {
  if (!isName(name) || position === undefined) return reject("invalid", "the hook has no name or position");
  state.hooks[name] = position;
  return undefined;
};

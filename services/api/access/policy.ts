/** How handlers declare the right that each call needs, and which calls are audited. Pure. */

import type { Right } from "../../../proto/contract/rights.ts";
import type { GodwitServer, GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import { READING_CALLS } from "../../../proto/gen/godwit/v1/idempotency.ts";

export type CallName = keyof typeof GodwitService;

export interface Need {
  /** Undefined means that any authenticated caller may make the call. */
  readonly right: Right | undefined;
  /**
   * If true, the right in any one project opens the call, and its handler must check what it shows or changes; see
   * scope.ts. Otherwise the right must hold for the whole cluster.
   */
  readonly perProject: boolean;
}

export const inProject = (right: Right): Need => ({ right, perProject: true });
export const inCluster = (right: Right): Need => ({ right, perProject: false });
export const ANY_CALLER: Need = { right: undefined, perProject: true };

/** Calls of the API, each with the right that it needs and its handler. */
export type Handlers = { readonly [C in CallName]?: readonly [Need, GodwitServer[C]] };

const says = (request: unknown, flag: string): boolean => Reflect.get(Object(request), flag) === true;

/** A drain's dry run, and following a drain, change nothing. A move's dry run is not listed: it freezes the container. */
const onlyLooks = (call: CallName, request: unknown): boolean =>
  (call === "drain" || call === "returnNode") && (says(request, "dryRun") || says(request, "follow"));

export const needOf = (call: CallName, request: unknown, declared: Need): Need =>
  onlyLooks(call, request) ? inCluster("view") : declared;

const READING: ReadonlySet<string> = new Set(READING_CALLS);

/** A call is recorded unless the .proto file says that it only reads. Reading output or files is recorded too. */
export function isAudited(call: CallName, request: unknown, { right }: Need): boolean {
  if (onlyLooks(call, request) || (call === "applyServices" && says(request, "dryRun"))) return false;
  return !READING.has(call) || right === "logs" || right === "files";
}

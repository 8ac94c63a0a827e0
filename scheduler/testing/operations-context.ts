/** Lets tests run a resource's operations on a state machine without a log. */

import { expect } from "vitest";
import { requestId, takeRequestId } from "../leader/requests/request.ts";
import type { OperationsContext } from "../operations/operations.ts";
import type { Drive } from "./drive.ts";

export const contextOf = (drive: Drive, given: Partial<OperationsContext> = {}): OperationsContext => ({
  cluster: drive.cluster,
  append: async (command) => drive.try(command),
  isUpgrading: () => false,
  reports: () => undefined,
  requestId,
  takeRequestId,
  nowMs: () => drive.atMs,
  newId: () => expect.unreachable(),
  newKey: () => expect.unreachable(),
  sleep: () => expect.unreachable(),
  ...given,
});

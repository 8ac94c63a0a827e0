/** Handles the API's calls about failover. */

import type { Scheduler } from "../../../scheduler/mod.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import { lookUpOwn, may } from "../access/scope.ts";
import type { Calls } from "../calls.ts";
import { findNode } from "../find.ts";
import { GodwitError } from "../../../shared/error.ts";
import { Protections } from "../../../proto/gen/godwit/v1/failover.ts";

function nodesNamed(scheduler: Scheduler, nameOrLabel: string): string[] {
  const state = scheduler.state();
  if (!nameOrLabel.includes("=")) return [findNode(state, nameOrLabel).name];
  const found = Object.entries(state.nodes).filter(([, { info, labels }]) =>
    Object.entries({ ...info?.labels, ...labels }).some((label) => label.join("=") === nameOrLabel),
  );
  if (found.length === 0) throw new GodwitError("not-found", `no node has the label ${nameOrLabel}`);
  return found.map(([name]) => name);
}

const protectionsOf = (scheduler: Scheduler): Protections => ({
  list: [...(scheduler.state().protections?.list ?? [])],
});

export const failoverHandlers = (calls: Calls, scheduler: Scheduler, hasRepository: boolean) =>
  ({
    setFailover: [
      inCluster("admin"),
      calls.change(({ enabled }) => scheduler.failover.set(enabled).then(() => ({}))),
    ],
    setLease: [
      inCluster("admin"),
      calls.change(async ({ leaseMs }) => {
        if (scheduler.lease().isConfigured)
          throw new GodwitError(
            "refused",
            `"leaseMs" in the configuration of the scheduler ${scheduler.id} sets the lease: change or remove it there`,
          );
        await scheduler.failover.setLease(leaseMs);
        return {};
      }),
    ],
    acknowledgeLosses: [
      inProject("run"),
      calls.change(async ({ containers }) => {
        const losses = scheduler.failover.losses();
        const seen =
          containers.length === 0
            ? losses.filter(({ project }) => may("run", project))
            : containers.flatMap((wanted) => {
                const { name, project } = lookUpOwn(
                  losses,
                  wanted,
                  "unacknowledged loss of",
                  'see "godwit status"',
                );
                // Removed containers may have had the same name.
                return losses.filter((one) => one.name === name && one.project === project);
              });
        return { losses: await scheduler.failover.acknowledge([...new Set(seen)]) };
      }),
    ],
    whatIf: [
      inCluster("hosts"),
      calls.unary(async ({ nodes }) =>
        scheduler.whatIf([...new Set(nodes.flatMap((one) => nodesNamed(scheduler, one)))].sort()),
      ),
    ],
    listProtections: [inCluster("hosts"), calls.unary(async () => protectionsOf(scheduler))],
    setProtection: [
      inCluster("admin"),
      calls.change(async (request) => {
        if (request.protection?.backupEverySeconds && !hasRepository)
          throw new GodwitError(
            "refused",
            "there is no backup repository: set backupRepository in the configuration of each API",
          );
        await scheduler.volumes.replicateFor(request);
        await scheduler.failover.setProtection(request);
        return protectionsOf(scheduler);
      }),
    ],
  }) satisfies Handlers;

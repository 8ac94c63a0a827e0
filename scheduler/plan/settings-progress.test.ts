import { expect, test } from "vitest";

import { AllocationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import type { ObservedNodes } from "./observed-cluster.ts";
import { settingsProgress } from "./settings-progress.ts";

const USUAL = {
  node: NodeState.READY,
  state: AllocationState.RUNNING,
  current: true,
  touched: [],
  said: { settingsPending: false },
};
const FAILURE = { settingsPending: true, settingsFailure: "no" };

test.each([
  ["a host that has applied it", "done", {}],
  ["a host that is at work", "pending", { said: { settingsPending: true } }],
  ["orders that are not sent yet", "pending", { touched: ["n1"] }],
  ["a failure of earlier settings", "pending", { current: false, said: FAILURE }],
  ["a failure", "failed", { said: FAILURE }],
  ["a lost node", "failed", { node: NodeState.LOST }],
  ["a stopped container on a lost node", "done", { node: NodeState.LOST, state: AllocationState.EXITED }],
  ["a host of an earlier version", "unknown", { said: {} }],
])("with %s, an update is %s", (_, kind, given) => {
  const { current, node, said, state, touched } = { ...USUAL, ...given };
  const cluster = {
    touched: new Set(touched),
    state: {
      nodes: { n1: { state: node } },
      containers: { a: { allocation: { node: "n1", epoch: 1, state } } },
    },
  } as unknown as Cluster;
  const n1 = { current, report: {}, allocations: new Map([["a", { epoch: 1, ...said }]]) };
  const seen = { nodes: new Map([["n1", n1]]) } as unknown as ObservedNodes;
  expect(settingsProgress(cluster, seen, "a").kind).toBe(kind);
});

/** The panel of one host. A drain shows its plan first, and begins only with a second button. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useState } from "preact/hooks";

import type { DrainPlanItem, DrainStatus, NodeSummary } from "../../../proto/gen/godwit/v1/api.ts";
import type { WhatIfResponse } from "../../../proto/gen/godwit/v1/failover.ts";
import { formatBytes, formatCpus, formatDuration } from "../../../shared/text/quantity.ts";
import { hostState, loads, tiles } from "./cluster.ts";
import { useAction, usePolled, useVisit } from "./hooks.ts";
import { button, facts, labelsText, Panel, stateWord, status, table } from "./widgets.ts";
import { whatIfReport } from "./what-if.ts";

const ACTIONS: Readonly<Record<string, string>> = {
  live: "moves live",
  cold: "is restarted elsewhere",
  stop: "is stopped",
  wait: "waits",
  stay: "stays",
};

const planRow = ({ action, container, forecast, reason, remark, to }: DrainPlanItem): ComponentChildren[] => [
  container,
  `${ACTIONS[action] ?? action}${to && ` to ${to}`}`,
  forecast && formatDuration(forecast.blackoutMs),
  forecast && `${formatBytes(forecast.sentBytes)} in ${formatDuration(forecast.totalMs)}`,
  reason || remark,
];

const progressOf = ({ error, failed, moved, notices, remaining, state }: DrainStatus): ComponentChildren => [
  h(
    "p",
    { role: "status" },
    `The drain is ${state === "drained" ? "done" : state}: ${moved.length} moved, ${remaining.length} left. ${error}`,
  ),
  notices.map((notice) => h("p", { class: "bad" }, notice)),
  table(
    "Progress of the drain",
    ["Container", "Result"],
    [
      ...moved.map(({ asleep, blackoutMs, container, to }) => [
        container,
        `on ${to}, ${asleep === true ? "asleep" : `blackout ${formatDuration(blackoutMs)}`}`,
      ]),
      ...[...failed, ...remaining].map(({ container, reason }) => [container, reason || "waiting"]),
    ],
  ),
];

function about(node: NodeSummary): ComponentChildren {
  const size = (all: number, reserved: number, format: (value: number) => string): string =>
    `${format(all)}, of which ${format(reserved)} reserved`;
  return facts([
    ["Address", node.address],
    ["CPUs", size(node.cpuMillis, node.cpuReservedMillis, formatCpus)],
    ["Memory", size(node.memoryBytes, node.memoryReservedBytes, formatBytes)],
    ["Disk", node.diskBytes > 0 && size(node.diskBytes, node.diskReservedBytes, formatBytes)],
    ["Godwit", node.godwitVersion],
    ["Kernel", `${node.kernel}${node.cgroupMode ? `, cgroup ${node.cgroupMode}` : ""}`],
    ["CRIU", node.criuVersion],
    ["runc", node.runcVersion],
    ["Fence", node.fence],
    ["Power", node.powerFault ?? (node.exempt === true && "always on")],
    ["Trust zone", node.zone],
    ["Labels", labelsText(node.labels)],
  ]);
}

export function HostPanel({ name: node }: { name: string }): ComponentChildren {
  const { connection, may } = useVisit();
  const { answer, error } = usePolled(connection, "overview", { node }, () => 1_000);
  const [act, outcome] = useAction();
  const [plan, setPlan] = useState<DrainStatus>();
  const [drain, setDrain] = useState<DrainStatus>();
  const [request, setRequest] = useState<{ follow: boolean }>();
  const [whatIf, setWhatIf] = useState<WhatIfResponse>();
  const host = answer?.hosts[0];
  const isDraining = host?.stats?.state === "draining";
  const isLost = host?.stats?.state === "lost";
  const isOff = host?.stats?.state === "off" || host?.stats?.state === "stopping";

  useEffect(() => {
    if (isDraining && request === undefined && may("view")) setRequest({ follow: true });
  }, [isDraining]);
  useEffect(() => {
    if (request === undefined) return undefined;
    const stream = connection.stream("drain", { node, ...request }, setDrain, (failure) =>
      act(() => (failure ? Promise.reject(new Error(failure.message)) : Promise.resolve(""))),
    );
    return () => stream.cancel();
  }, [request]);

  if (host === undefined)
    return h(Panel, { title: node }, h("p", null, error ?? (answer ? "There is no such host." : "Loading…")));
  const makePlan = async (): Promise<string> => {
    setDrain(undefined);
    setWhatIf(undefined);
    setPlan(await connection.call("drain", { node, dryRun: true }));
    return "";
  };
  const askWhatIf = async (): Promise<string> => {
    setPlan(undefined);
    setWhatIf(await connection.call("whatIf", { nodes: [node] }));
    return "";
  };
  const begin = (): void => {
    setPlan(undefined);
    act(async () => "Starting…");
    setRequest({ follow: false });
  };
  const setSchedulable = () =>
    connection.call("setSchedulable", { node, schedulable: !host.schedulable }).then(() => "");
  return h(
    Panel,
    { title: node },
    h("p", null, stateWord(hostState(host))),
    loads(host),
    h(
      "p",
      { class: "actions" },
      may("view") && !isDraining && !isOff && button("Plan a drain", () => act(makePlan)),
      may("hosts") &&
        isOff &&
        button("Switch on", () =>
          act(() => connection.call("setNodePower", { node, wake: true }).then(() => "")),
        ),
      may("hosts") &&
        isDraining &&
        button("Cancel the drain", () => act(() => connection.call("cancelDrain", { node }).then(() => ""))),
      may("hosts") && button(host.schedulable ? "Cordon" : "Uncordon", () => act(setSchedulable)),
      may("hosts") && !isOff && !isLost && button("What if it is lost?", () => act(askWhatIf)),
    ),
    status(drain && outcome.text === "Starting…" ? { ...outcome, text: "" } : outcome),
    whatIf && !isLost && whatIfReport(node, whatIf),
    plan && [
      h("h3", null, "Plan"),
      table(
        "Plan of the drain",
        ["Container", "What happens", "Blackout", "Copy", "Remark"],
        plan.plan.map(planRow),
        "stacks",
      ),
      plan.notices.map((notice) => h("p", { class: "bad" }, notice)),
      may("hosts") && h("p", null, button(`Drain ${node}`, begin, "main")),
    ],
    drain && drain.state !== "planned" && progressOf(drain),
    host.details && [h("h3", null, "Machine"), about(host.details)],
    h("h3", null, "Containers"),
    tiles(host.containers, host.containersMatching),
  );
}

/** The panel of one container: why it is where it is, its output, and a terminal. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { ContainerInfo, WhyReport } from "../../../proto/gen/godwit/v1/api.ts";
import { formatBytes } from "../../cli/quantity.ts";
import { useAction, usePolled, useVisit } from "./hooks.ts";
import { Logs } from "./logs.ts";
import { button, facts, Panel, table } from "./parts.ts";
import { Terminal } from "./terminal.ts";

const MAX_HOSTS = 12;

function about({
  address,
  blockers,
  health,
  memoryBytes,
  message,
  node,
  restarts,
  service,
  spec,
  state,
}: ContainerInfo): ComponentChildren {
  const labels = Object.entries(spec?.labels ?? {}).map(([key, value]) => `${key}=${value}`);
  return facts([
    [
      "State",
      [h("span", { class: `state ${state}` }, state), ` ${[health, message].filter(Boolean).join(": ")}`],
    ],
    ["Host", node && h("a", { href: `#/host/${node}` }, node)],
    ["Project", spec?.project || DEFAULT_PROJECT],
    ["Service", service],
    ["Image", spec?.image],
    ["Address", address],
    ["Memory", memoryBytes > 0 && formatBytes(memoryBytes)],
    ["Restarts", restarts > 0 && restarts],
    ["Labels", labels.join(", ")],
    ["Cannot move", blockers.map(({ reason }) => reason).join("; ")],
  ]);
}

function why(
  { history, nodes, reasons, staysBecause }: WhyReport,
  moveTo: ((node: string) => void) | undefined,
): ComponentChildren {
  const rows = nodes
    .slice(0, MAX_HOSTS)
    .map(({ canMove, node, reasons: own }) => [
      node,
      canMove ? (moveTo ? button(`Move to ${node}`, () => moveTo(node)) : "can take it") : own.join("; "),
    ]);
  return [
    h("h3", null, "Why it is here"),
    h(
      "ol",
      null,
      history.map(({ atMs, text }) =>
        h("li", null, h("span", { class: "quiet" }, new Date(atMs).toLocaleString()), ` ${text}`),
      ),
    ),
    h("h3", null, "Where it can go"),
    staysBecause.map((reason) => h("p", { class: "bad" }, reason)),
    rows.length > 0 && table("Other hosts", ["Host", "Verdict"], rows),
    nodes.length > MAX_HOSTS &&
      reasons.map(({ nodes: count, reason }) => h("p", { class: "quiet" }, `${count} hosts: ${reason}`)),
  ];
}

export function ContainerPanel({ id: nameOrId }: { id: string }): ComponentChildren {
  const { connection, may } = useVisit();
  const { answer: report, error } = usePolled(connection, "why", { nameOrId }, () => 2_000);
  const [act, outcome] = useAction();
  const [tab, setTab] = useState("Overview");
  const [asked, setAsked] = useState<string>();
  const container = report?.container;
  if (report === undefined || container === undefined)
    return h(Panel, { title: "Container" }, h("p", null, error ?? "Loading…"));

  const { desired, id, spec } = container;
  const project = spec?.project || DEFAULT_PROJECT;
  const tabs = [
    "Overview",
    ...(may("logs", project) ? ["Logs"] : []),
    ...(may("exec", project) ? ["Terminal"] : []),
  ];
  const moveTo = (node: string): void =>
    act(async () => {
      await connection.call("move", { nameOrId: id, node });
      location.hash = "/";
      return "";
    });
  const order = (action: string): void => {
    setAsked(undefined);
    act(() => connection.call("setDesired", { nameOrId: id, action }).then(() => ""));
  };
  const actions =
    asked !== undefined
      ? [
          button(`Yes, ${asked} ${spec?.name}`, () => order(asked), "main"),
          button("No", () => setAsked(undefined)),
        ]
      : desired === "stopped"
        ? [button("Start", () => order("start"))]
        : [button("Restart", () => setAsked("restart")), button("Stop", () => setAsked("stop"))];
  return h(
    Panel,
    { title: spec?.name ?? id },
    h(
      "p",
      { class: "actions" },
      tabs.map((name) =>
        h("button", { type: "button", "aria-pressed": name === tab, onClick: () => setTab(name) }, name),
      ),
      h("span", { class: "who" }),
      may("run", project) && actions,
    ),
    h("p", { role: "status", class: "bad" }, outcome || error),
    tab === "Overview" && [about(container), why(report, may("move", project) ? moveTo : undefined)],
    tab === "Logs" && h(Logs, { id }),
    tab === "Terminal" && h(Terminal, { id }),
  );
}

/** The panel of one container: its ports, limits and use, why it is where it is, its output, its backups, and a terminal. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";

import { limitsInForce } from "../../../proto/contract/limits-in-force.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { volumeNameOf } from "../../../proto/contract/volumes.ts";
import type { ContainerInfo, WhyReport } from "../../../proto/gen/godwit/v1/api.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { formatCpus } from "../../../shared/text/quantity.ts";
import { limitRows, memoryLimitText } from "../../text/limits.ts";
import { sleepPhrases } from "../../text/sleep.ts";
import { BackupList } from "./backups.ts";
import { ContainerCharts } from "./chart.ts";
import { useAction, usePolled, useVisit } from "./hooks.ts";
import { Logs } from "./logs.ts";
import {
  button,
  Confirm,
  facts,
  labelsText,
  lines,
  linkTo,
  Panel,
  portsOf,
  stateWord,
  status,
  table,
} from "./widgets.ts";
import { routesOf } from "./routes.ts";
import { Terminal } from "./terminal.ts";

const MAX_HOSTS = 12;

function about(container: ContainerInfo): ComponentChildren {
  const { address, blockers, health, message, node, restarts, service, serviceRevision, spec, state } =
    container;
  const mounts = spec?.volumes.map(({ folder, name, path, readOnly, shared }) => [
    folder === "" ? linkTo("volume", volumeNameOf(container, { name, shared })) : `${name}:${folder}`,
    ` at ${path}${readOnly ? ", read-only" : ""}`,
  ]);
  return facts([
    ["State", [stateWord(state), ` ${harmless([health, message].filter(Boolean).join(": "))}`]],
    ["Sleep", harmless(sleepPhrases(container, Date.now()).join("; "))],
    ["Host", node && linkTo("host", node)],
    ["Project", spec?.project || DEFAULT_PROJECT],
    ["Service", service && [linkTo("service", service), `, revision ${serviceRevision}`]],
    ["Image", spec?.image],
    ["Isolated", spec?.sandbox?.isolated === true && "yes, with user ids of its own"],
    ["Address", address.split("/")[0]],
    ["Routes", routesOf(spec, service)],
    ["Ports", portsOf(spec)],
    ["Volumes", lines(mounts)],
    ["Restarts", restarts > 0 && restarts],
    ["Labels", labelsText(spec?.labels)],
    ["Cannot move", blockers.map(({ reason }) => reason).join("; ")],
  ]);
}

function limits(container: ContainerInfo): ComponentChildren {
  const cpuMillis = container.spec?.limits?.cpuMillis ?? 0;
  const kills = container.memoryKills?.count ?? 0;
  return facts([
    ["CPUs", cpuMillis === 0 ? "none" : formatCpus(cpuMillis)],
    [
      "Memory",
      [
        memoryLimitText(container),
        kills > 0 && h("span", { class: "bad" }, `, ${kills} killed for lack of memory`),
      ],
    ],
    ...Object.entries(limitRows(container)),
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

export function ContainerPanel({ name: nameOrId }: { name: string }): ComponentChildren {
  const { connection, may } = useVisit();
  const { answer: report, error } = usePolled(connection, "why", { nameOrId }, () => 2_000);
  const [act, outcome] = useAction();
  const [tab, setTab] = useState("Overview");
  const [asked, setAsked] = useState<string>();
  const container = report?.container;
  if (report === undefined || container === undefined)
    return h(Panel, { title: "Container" }, h("p", null, error ?? "Loading…"));

  const { desired, id, job, spec, state } = container;
  const project = spec?.project || DEFAULT_PROJECT;
  const tabs = [
    "Overview",
    ...(may("logs", project) ? ["Logs"] : []),
    ...(may("exec", project) ? ["Terminal"] : []),
    "Backups",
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
      ? h(Confirm, {
          label: `Yes, ${asked} ${spec?.name}`,
          onYes: () => order(asked),
          onNo: () => setAsked(undefined),
        })
      : desired === "stopped"
        ? [button("Start", () => order("start"))]
        : [
            state === "asleep" && button("Wake", () => order("wake")),
            state === "running" && job === undefined && button("Sleep", () => order("sleep")),
            button("Restart", () => setAsked("restart")),
            button("Stop", () => setAsked("stop")),
          ];
  return h(
    Panel,
    { title: spec?.name ?? id },
    h(
      "p",
      { class: "actions tabs" },
      tabs.map((name) =>
        h("button", { type: "button", "aria-pressed": name === tab, onClick: () => setTab(name) }, name),
      ),
      may("run", project) && h("span", { class: "actions orders" }, actions),
    ),
    status(outcome, error),
    tab === "Overview" && [
      h(
        "div",
        { class: "pair" },
        h("div", null, h("h3", null, "Facts"), about(container)),
        h("div", null, h("h3", null, "Limits"), limits(container)),
      ),
      h("h3", null, "Use, up to an hour"),
      h(ContainerCharts, {
        id,
        cpuLimitMillis: spec?.limits?.cpuMillis ?? 0,
        memoryLimitBytes: limitsInForce(spec?.limits, container.defaultLimits).memoryBytes.value,
      }),
      why(report, may("move", project) ? moveTo : undefined),
    ],
    tab === "Backups" && h(BackupList, { of: container }),
    tab === "Logs" && h(Logs, { call: "logs", of: { nameOrId: id } }),
    tab === "Terminal" && h(Terminal, { id }),
  );
}

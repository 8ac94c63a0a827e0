/** The panel of one service: its containers, its revisions with the evidence of failed ones, and a rollback. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { ServiceInfo, ServiceRevisionInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { bytesOf } from "./connection.ts";
import { useAction, usePolled, useVisit } from "./hooks.ts";
import { withoutColours } from "./logs.ts";
import { ago, button, facts, linkTo, Panel, portsOf, question, stateWord, status, table } from "./widgets.ts";
import { routesOf } from "./routes.ts";
import { ServiceActions } from "./service-actions.ts";

const MAX_CONTAINERS = 50;

function LastLines({ name, revision }: { name: string; revision: number }): ComponentChildren {
  // The lines may still be on their way from the host, so the call is repeated.
  const { answer, error } = usePolled(
    useVisit().connection,
    "readServiceFailure",
    { name, revision },
    ({ output }) => (output === undefined ? 2_000 : 60_000),
  );
  if (answer?.output === undefined) return h("p", { class: "quiet" }, error ?? "Loading…");
  const text = withoutColours(new TextDecoder().decode(bytesOf(answer.output.lines)));
  return text === ""
    ? h("p", { class: "quiet" }, harmless(answer.output.problem) || "The container wrote nothing.")
    : h("pre", { class: "output short", tabIndex: 0, role: "log", "aria-label": "Last lines" }, text);
}

function evidence(
  name: string,
  { failure, revision }: ServiceRevisionInfo,
  mayRead: boolean,
): ComponentChildren {
  return (
    failure &&
    h(
      "section",
      { class: "notice failures", "aria-label": `Failure of revision ${revision}` },
      h("h3", null, `Revision ${revision} failed `, ago(failure.atMs)),
      h("p", null, harmless(failure.reason)),
      failure.container !== "" &&
        (mayRead
          ? h(LastLines, { key: `${revision} ${failure.atMs}`, name, revision })
          : h("p", { class: "quiet" }, 'Its last lines need the right "logs".')),
    )
  );
}

function containers({ containers: all }: ServiceInfo): ComponentChildren {
  const isFine = ({ health, state }: (typeof all)[number]): number =>
    Number((state === "running" || state === "asleep") && health !== "unhealthy");
  const rows = all
    .toSorted((a, b) => isFine(a) - isFine(b))
    .slice(0, MAX_CONTAINERS)
    .map(({ health, id, message, node, restarts, serviceRevision, spec, state }) => [
      linkTo("container", id, spec?.name),
      [stateWord(state), ` ${harmless([health, message].filter(Boolean).join(": "))}`],
      node && linkTo("host", node),
      serviceRevision,
      restarts,
    ]);
  return [
    h("h3", null, "Containers"),
    rows.length === 0
      ? h("p", { class: "quiet" }, "It has none.")
      : table("Containers", ["Name", "State", "Host", "Revision", "Restarts"], rows, "stacks"),
    all.length > MAX_CONTAINERS && h("p", { class: "quiet" }, `and ${all.length - MAX_CONTAINERS} more`),
  ];
}

export function ServicePanel({ name: wanted }: { name: string }): ComponentChildren {
  const { connection, may } = useVisit();
  // The answer lists every container, so a large service is polled less often.
  const { answer: service, error } = usePolled(
    connection,
    "inspectService",
    { name: wanted },
    (last) => 1_000 + 10 * last.containers.length,
  );
  const [act, outcome] = useAction();
  const [asked, setAsked] = useState<number>();
  const [chosen, setChosen] = useState<number>();
  if (service === undefined) return h(Panel, { title: wanted }, h("p", null, error ?? "Loading…"));

  const {
    address,
    available,
    message,
    name,
    revision: present,
    revisions,
    spec,
    stableRevision,
    state,
  } = service;
  const project = spec?.template?.project || DEFAULT_PROJECT;
  const rollBack = (revision: number): void => {
    setAsked(undefined);
    act(() => connection.call("rollBackService", { name, revision }).then(() => ""));
  };
  const row = ({ atMs, changes, failure, image, revision }: ServiceRevisionInfo): ComponentChildren[] => [
    [
      revision,
      revision === present && h("strong", null, " present"),
      revision === stableRevision && revision !== present && " last stable",
    ],
    ago(atMs),
    image,
    changes.join(", "),
    h(
      "span",
      { class: "actions" },
      failure && button(`Why ${revision} failed`, () => setChosen(revision), "small bad"),
      may("run", project) &&
        revision !== present &&
        button(
          `${revision < present ? "Roll back" : "Return"} to ${revision}`,
          () => setAsked(revision),
          "small",
        ),
    ),
  ];
  const newest = revisions
    .filter(({ failure }) => failure !== undefined)
    .toSorted((a, b) => (a.failure?.atMs ?? 0) - (b.failure?.atMs ?? 0))
    .at(-1);
  const shown =
    revisions.find(({ revision }) => revision === chosen) ?? (state === "steady" ? undefined : newest);
  const target = revisions.find(({ revision }) => revision === asked);
  return h(
    Panel,
    { title: name },
    h(ServiceActions, { error, project, service }),
    facts([
      ["State", [stateWord(state), ` ${harmless(message)}`]],
      ["Replicas", `${available} of ${spec?.replicas ?? 0} available`],
      ["Project", project],
      ["Image", spec?.template?.image],
      ["Address", address],
      ["Routes", routesOf(spec?.template, name)],
      ["Ports", portsOf(spec?.template)],
      ["Starts after", spec?.after.map((one) => one.name).join(", ")],
    ]),
    shown && evidence(name, shown, may("logs", project)),
    h("h3", null, "Revisions"),
    table(
      "Revisions",
      ["Revision", "Made", "Image", "Changed", "Actions"],
      revisions.toReversed().map(row),
      "stacks",
    ),
    target &&
      question(
        `This replaces the containers with those of revision ${target.revision}${target.failure ? ", which has failed before" : ""}.`,
        {
          label: `Yes, roll ${name} back`,
          onYes: () => rollBack(target.revision),
          onNo: () => setAsked(undefined),
        },
      ),
    status(outcome),
    containers(service),
  );
}

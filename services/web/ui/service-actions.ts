/** The buttons that scale, restart, sleep, wake and back up a service. Actions that remove containers ask first. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";

import type { ContainerInfo, ServiceInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { messageOf } from "../../../shared/error.ts";
import { backUp } from "./backups.ts";
import { useAction, useVisit, type Work } from "./hooks.ts";
import { button, count, question, status } from "./widgets.ts";

const FILES = "Volumes stay; files outside them are lost.";

/** If the action fails for one container, it still runs for the others. */
const forEach =
  (containers: readonly ContainerInfo[], done: string, workOn: (container: ContainerInfo) => Work): Work =>
  async (tell) => {
    const failures: string[] = [];
    for (const container of containers)
      await workOn(container)(tell).catch((error: unknown) =>
        failures.push(`${container.spec?.name}: ${messageOf(error)}`),
      );
    const summary = `${done}: ${containers.length - failures.length} of ${count(containers.length, "container")}.`;
    if (failures.length > 0) throw new Error(`${summary} ${failures[0]}`);
    return summary;
  };

export function ServiceActions({
  error,
  project,
  service,
}: {
  error: string | undefined;
  project: string;
  service: ServiceInfo;
}): ComponentChildren {
  const { connection, may } = useVisit();
  const [act, outcome] = useAction();
  const [typed, setTyped] = useState<string>();
  const [asked, setAsked] = useState<{ text: string; label: string; work: Work }>();
  const { containers, name, spec } = service;
  const present = spec?.replicas ?? 0;
  const begin = (work: Work): void => {
    setAsked(undefined);
    act(work);
  };
  const onInput = ({ target }: Event): void => {
    setAsked(undefined);
    setTyped((target as HTMLInputElement).value);
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const replicas = Number(typed ?? present);
    const work = async (): Promise<string> => {
      await connection.call("scaleService", { name, replicas });
      setTyped(undefined);
      return `Scaled to ${count(replicas, "replica")}.`;
    };
    if (replicas >= present) return begin(work);
    setAsked({
      text: `This removes ${present - replicas} of ${count(present, "container")}. ${FILES}`,
      label: `Yes, scale to ${replicas}`,
      work,
    });
  };
  const restart = {
    text: `This replaces each container, as an update does. ${FILES}`,
    label: `Yes, restart ${name}`,
    work: () =>
      connection
        .call("restartService", { name })
        .then(({ revision }) => `The restart is revision ${revision}.`),
  };
  const order = (label: string, action: string, from: string): ComponentChildren => {
    const some = containers.filter(({ state }) => state === from);
    const work = forEach(
      some,
      `Told to ${action}`,
      ({ id }) =>
        () =>
          connection.call("setDesired", { nameOrId: id, action }).then(() => ""),
    );
    return some.length > 0 && button(label, () => begin(work));
  };
  const backUpAll = forEach(containers, "Backed up", (one) => backUp(connection, one));
  return [
    h(
      "div",
      { class: "actions" },
      may("run", project) &&
        spec?.global !== true &&
        h(
          "form",
          { class: "actions", onSubmit },
          h(
            "label",
            { class: "actions" },
            "Replicas",
            h("input", { type: "number", min: 0, required: true, value: typed ?? present, onInput }),
          ),
          h("button", null, "Scale"),
        ),
      h(
        "span",
        { class: "actions orders" },
        may("run", project) && [
          button("Restart", () => setAsked(restart)),
          order("Sleep", "sleep", "running"),
          order("Wake", "wake", "asleep"),
        ],
        may("files", project) &&
          containers.length > 0 &&
          button("Back up", () => outcome.state !== "working" && begin(backUpAll)),
      ),
    ),
    asked &&
      question(asked.text, {
        label: asked.label,
        onYes: () => begin(asked.work),
        onNo: () => setAsked(undefined),
      }),
    status(outcome, error),
  ];
}

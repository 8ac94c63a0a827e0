/** Shows lost hosts as one cause, with what follows from it and what to do. */

import { type ComponentChildren, h } from "preact";

import type { ConsequenceKind } from "../../../proto/contract/consequences.ts";
import type { Consequence, HostLoss } from "../../../proto/gen/godwit/v1/overview.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { code, linkTo } from "./widgets.ts";

interface Wording {
  /** Kinds with the same label share a line. */
  readonly label: string;
  readonly panel?: string;
  readonly advice?: (names: ComponentChildren, argument: string) => ComponentChildren;
}

const WAITING = { label: "Containers that wait", panel: "container" };
const WORDINGS: Readonly<Record<string, Wording>> = {
  "route-down": { label: "Routes without their proxy" },
  "service-down": { label: "Services that are down", panel: "service" },
  "service-short": { label: "Services that lack replicas", panel: "service" },
  "job-held": { label: "Jobs that are held up", panel: "job" },
  "needs-files": {
    ...WAITING,
    advice: (names, argument) => [
      "Or give up the files of ",
      names,
      ": ",
      code(`godwit start --anew ${argument}`),
    ],
  },
  "needs-volume": {
    ...WAITING,
    advice: (names) => [
      "Or look for a ",
      h("a", { href: "#/backups" }, "backup"),
      " of ",
      names,
      ", whose data has no replica.",
    ],
  },
  "needs-room": { ...WAITING, advice: (names) => ["Or provide another host that can take ", names, "."] },
  "container-waits": { ...WAITING, advice: (names) => ["Open ", names, " to see what else would help."] },
  "container-stopped": { label: "Stopped containers out of reach", panel: "container" },
  "volume-away": { label: "Volumes out of reach", panel: "volume" },
  "replica-away": { label: "Volumes with one copy left", panel: "volume" },
  "scheduler-silent": { label: "Silent schedulers" },
} satisfies Record<ConsequenceKind, Wording>;

const listed = (names: readonly string[], total: number, panel?: string): ComponentChildren => [
  names.map((name, at) => [at > 0 && ", ", panel === undefined ? name : linkTo(panel, name)]),
  total > names.length && ` and ${(total - names.length).toLocaleString("en")} more`,
];

/** A newer leader may know more kinds. */
const wordingOf = ({ kind }: Consequence): Wording => WORDINGS[kind] ?? { label: kind };

const column = (title: string, items: readonly ComponentChildren[]): ComponentChildren =>
  h(
    "div",
    null,
    h("h3", null, title),
    h(
      "ul",
      { "aria-label": title },
      items.map((item) => item && h("li", null, item)),
    ),
  );

export function lossNotice({ consequences, empty, hosts, hostsTotal, notices }: HostLoss): ComponentChildren {
  const only = hostsTotal === 1 ? hosts[0] : undefined;
  const follows = Array.from(
    Map.groupBy(consequences, (one) => wordingOf(one).label),
    ([label, same]) => [
      `${label}: `,
      listed(
        same.flatMap(({ names }) => names),
        same.reduce((sum, { total }) => sum + total, 0),
        same.map(wordingOf)[0]?.panel,
      ),
    ],
  );
  const advice = consequences.map((one) =>
    wordingOf(one).advice?.(listed(one.names, one.total), one.total === 1 ? one.names.join() : "NAME"),
  );
  return h(
    "section",
    { class: "notice failures loss", "aria-label": "Lost hosts" },
    h(
      "h2",
      null,
      only ? "Host " : "Hosts ",
      listed(hosts, hostsTotal, "host"),
      only ? " is lost" : " are lost",
    ),
    notices.map((notice) => h("p", { class: "quiet" }, harmless(notice))),
    column("What follows", follows.length > 0 ? follows : ["No container or volume is affected any more."]),
    column("What to do", [
      [
        h("strong", null, `Bring ${only ?? "them"} back`),
        ": check power, network and ",
        code("godwit-agent"),
        ".",
      ],
      ...advice,
      empty && ["Or, if a host is gone for good: ", code(`godwit node rm ${only ?? "NAME"}`)],
    ]),
  );
}

/** The main view: hosts in their racks, the containers in them, and the moves. */

import { type ComponentChildren, h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import type { ContainerTile, HostOverview, OverviewPage } from "../../../proto/gen/godwit/v1/api.ts";
import { Chart } from "./chart.ts";
import { usePolled, useVisit } from "./hooks.ts";
import { isUnderWay, Moves } from "./moves.ts";
import { button, meter } from "./parts.ts";

const FLIGHT_MS = 700;

export const tiles = (containers: readonly ContainerTile[], total: number): ComponentChildren =>
  h(
    "ul",
    { class: "tiles" },
    containers.map(({ id, name, project, state }) =>
      h(
        "li",
        { key: id },
        h(
          "a",
          {
            href: `#/container/${id}`,
            class: `tile ${state}`,
            "data-id": id,
            title: `${name} of ${project}`,
          },
          name,
          state !== "running" && h("small", null, ` ${state}`),
        ),
      ),
    ),
    total > containers.length && h("li", { class: "quiet" }, `and ${total - containers.length} more`),
  );

export const loads = ({ stats }: HostOverview): ComponentChildren =>
  stats &&
  stats.state !== "lost" && [
    meter("CPU", (stats.cpuMillisUsed ?? 0) / (stats.cpuMillis || 1)),
    meter("Memory", stats.memoryBytesUsed / (stats.memoryBytes || 1)),
  ];

export const hostState = ({ schedulable, stats }: HostOverview): string =>
  stats?.state === "ready" && !schedulable ? "cordoned" : (stats?.state ?? "");

function hostCard(host: HostOverview): ComponentChildren {
  const [node, state] = [host.stats?.node ?? "", hostState(host)];
  return h(
    "article",
    { key: node, class: `host ${state}`, "aria-label": node, "data-node": node },
    h(
      "div",
      { class: "title" },
      h("h3", null, h("a", { href: `#/host/${node}` }, node)),
      h("span", { class: `state ${state}` }, state),
    ),
    loads(host),
    tiles(host.containers, host.containersMatching),
  );
}

/** Lets a container's tile fly from its former host to its new one. */
function useFlights(page: OverviewPage | undefined): void {
  const places = useRef(new Map<string, { node: string; x: number; y: number }>());
  useLayoutEffect(() => {
    const before = places.current;
    places.current = new Map();
    for (const tile of document.querySelectorAll<HTMLElement>(".host .tile")) {
      const { x, y } = tile.getBoundingClientRect();
      const [id = "", node = ""] = [tile.dataset["id"], tile.closest<HTMLElement>(".host")?.dataset["node"]];
      const now = { node, x: x + scrollX, y: y + scrollY };
      places.current.set(id, now);
      const was = before.get(id) ?? now;
      if (was.node === node || matchMedia("(prefers-reduced-motion)").matches) continue;
      tile.animate(
        { translate: [`${was.x - now.x}px ${was.y - now.y}px`, "0 0"] },
        { duration: FLIGHT_MS, easing: "ease-in-out" },
      );
    }
  }, [page]);
}

function pager(
  { hosts, hostsMatching, hostsPerPage }: OverviewPage,
  skip: number,
  go: (skip: number) => void,
): ComponentChildren {
  if (hostsMatching <= hostsPerPage && skip === 0) return undefined;
  return h(
    "p",
    { class: "actions" },
    button("Previous", () => go(Math.max(0, skip - hostsPerPage))),
    button("Next", () => go(skip + hostsPerPage < hostsMatching ? skip + hostsPerPage : skip)),
    `Hosts ${skip + 1} to ${skip + hosts.length} of ${hostsMatching}`,
  );
}

export function Cluster(): ComponentChildren {
  const { connection, may } = useVisit();
  const [wanted, setWanted] = useState({ search: "", skip: 0 });
  const { answer: page, error } = usePolled(connection, "overview", wanted, (last) =>
    last.migrations.some(isUnderWay) ? 250 : 1_000,
  );
  useFlights(page);
  if (page === undefined) return h("p", null, error ?? "Loading…");
  const onInput = ({ target }: Event): void =>
    setWanted({ search: (target as HTMLInputElement).value, skip: 0 });
  const figure = (part: number, whole: number, label: string) =>
    h(
      "p",
      { class: "figure" },
      h("strong", null, part.toLocaleString("en")),
      ` of ${whole.toLocaleString("en")} ${label}`,
    );
  return [
    h(
      "div",
      { class: "summary" },
      figure(page.hostsReady, page.hostsTotal, "hosts ready"),
      figure(page.containersRunning, page.containersTotal, "containers running"),
      h("input", {
        type: "search",
        "aria-label": "Search",
        placeholder: "Host, rack, container or project",
        onInput,
      }),
    ),
    h(
      "div",
      { class: "columns" },
      h(
        "div",
        null,
        page.waitingTotal > 0 &&
          h("section", null, h("h2", null, "Without a host"), tiles(page.waiting, page.waitingTotal)),
        Array.from(
          Map.groupBy(page.hosts, ({ rack }) => rack),
          ([rack, hosts]) =>
            h(
              "section",
              { key: rack },
              h("h2", null, rack === "" ? "Hosts" : `Rack ${rack}`),
              h("div", { class: "rack" }, hosts.map(hostCard)),
            ),
        ),
        page.hostsMatching === 0 &&
          h("p", null, page.hostsTotal === 0 ? "No host has joined yet." : "Nothing matches."),
        pager(page, wanted.skip, (skip) => setWanted({ ...wanted, skip })),
        may("view") && h(Chart, null),
      ),
      h(Moves, { moves: page.migrations }),
    ),
  ];
}

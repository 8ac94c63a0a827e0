/** The main view: hosts in their racks, the containers in them, and the moves. */

import { type ComponentChildren, h } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

import type { ContainerTile, HostOverview, OverviewPage } from "../../../proto/gen/godwit/v1/api.ts";
import { formatBytes, formatCpus } from "../../../shared/text/quantity.ts";
import { ClusterChart } from "./chart.ts";
import { useVisit } from "./hooks.ts";
import { Moves } from "./moves.ts";
import { linkTo, meter, stateWord } from "./widgets.ts";
import { useScreen } from "./screen.ts";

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
  !["lost", "off", "waking"].includes(stats.state) && [
    meter("CPU", (stats.cpuMillisUsed ?? 0) / (stats.cpuMillis || 1)),
    meter("Memory", stats.memoryBytesUsed / (stats.memoryBytes || 1)),
  ];

export const hostState = ({ schedulable, stats }: HostOverview): string =>
  stats?.state === "ready" && !schedulable ? "cordoned" : (stats?.state ?? "");

function hostCard(host: HostOverview): ComponentChildren {
  const [node, state] = [host.stats?.node ?? "", hostState(host)];
  const size = `${formatCpus(host.stats?.cpuMillis ?? 0)} CPUs, ${formatBytes(host.stats?.memoryBytes ?? 0)}`;
  return h(
    "article",
    { key: node, class: `host ${state}`, "aria-label": node, "data-node": node },
    h("div", { class: "title" }, h("h3", null, linkTo("host", node)), stateWord(state)),
    h("p", { class: "quiet about" }, [host.address, size, host.godwitVersion].filter(Boolean).join(" · ")),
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

export function Cluster(): ComponentChildren {
  const { may } = useVisit();
  const { head, page, pager } = useScreen(undefined, "Host, rack, container or project");
  useFlights(page);
  if (page === undefined) return head;
  return [
    head,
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
        pager("Hosts", page.hostsMatching, page.hostsPerPage),
        may("view") && h(ClusterChart, null),
      ),
      h(Moves, { moves: page.migrations }),
    ),
  ];
}

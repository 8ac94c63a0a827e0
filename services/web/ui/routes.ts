/** Links to the routes of services and containers, with their health. */

import { type ComponentChildren, h } from "preact";

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { ListRoutesResponse, RouteInfo } from "../../../proto/gen/godwit/v1/ingress.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { type Polled, usePolled, useVisit } from "./hooks.ts";
import { lines, stateWord } from "./widgets.ts";

/** The answer lists every route, so polling slows down when there are many. An empty project means all projects. */
export const useRoutes = (project: string): Polled<ListRoutesResponse> =>
  usePolled(useVisit().connection, "listRoutes", { project }, ({ routes }) => 5_000 + 50 * routes.length);

/** The linked site is not trusted, so it gets neither `window.opener` nor a referrer. */
export const routeLink = ({ health, url }: RouteInfo): ComponentChildren =>
  h("span", null, h("a", { href: url, target: "_blank", rel: "noreferrer" }, url), " ", stateWord(health));

function Routes({
  isService,
  name,
  project,
}: Pick<RouteInfo, "isService" | "name" | "project">): ComponentChildren {
  const { answer, error } = useRoutes(project);
  if (answer === undefined) return error ?? "Loading…";
  const own = answer.routes.filter((one) => one.name === name && one.isService === isService);
  if (own.length === 0) return h("span", { class: "quiet" }, "none");
  return lines(own.map((one) => [routeLink(one), h("div", { class: "quiet" }, harmless(one.problem))]));
}

/** A replica has its service's present routes, whatever its own settings say. For other containers, `service` is empty. */
export const routesOf = (spec: ContainerSpec | undefined, service: string): ComponentChildren =>
  spec &&
  (service !== "" || spec.routing) &&
  h(Routes, {
    isService: service !== "",
    name: service || spec.name,
    project: spec.project || DEFAULT_PROJECT,
  });

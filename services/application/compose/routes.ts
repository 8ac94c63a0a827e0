/** Completes the routes of a compose file's services with what the rest of the file says. */

import { programOf } from "../../../proto/contract/image-name.ts";
import type { ContainerSpec, Route } from "../../../proto/gen/godwit/v1/spec.ts";
import { routePort } from "../../../proto/contract/routes.ts";
import type { Declarations } from "./declarations.ts";
import { CONSENT } from "./options.ts";
import { givenLabels } from "./process.ts";
import type { Section } from "./section.ts";
import { traefikRoutes } from "./traefik.ts";
import { childOf, itemsOf } from "../../yaml/tree.ts";

export interface Routable {
  readonly section: Section;
  /** The template already has the routes of `x-godwit`, and is changed in place. */
  readonly template: ContainerSpec;
}

/** Routes in `x-godwit` replace those of Traefik's labels, even if the list is empty. */
function hasOwnRoutes({ section }: Routable): boolean {
  const { tree } = section.get("x-godwit");
  return (childOf(tree, "routes") ?? childOf(childOf(tree, "container"), "routes")) !== undefined;
}

const exposedPortsOf = (section: Section): string[] =>
  itemsOf(section.get("expose").tree).flatMap((item) => (item.kind === "text" ? item.text : []));

function labelRoutes(services: readonly Routable[], { files }: Declarations): [Routable, Route[]][] {
  const traefik = services.find(({ template }) => programOf(template.image) === "traefik");
  if (traefik !== undefined)
    return (
      traefik.section.get("image").remark("the file has its own Traefik, so no labels become routes") ?? []
    );
  const all = services.map((one) => ({ ...one, labels: givenLabels(one.section, files) }));
  const open = all.filter((one) => !hasOwnRoutes(one));
  const found = traefikRoutes(
    open.map(({ labels }) => labels),
    all.map(({ labels }) => labels),
  );
  return open.flatMap((one, at) => (found[at]?.[0] === undefined ? [] : [[one, found[at]]]));
}

/**
 * Labels need consent, because Traefik's own configuration may have guarded the service, and the file does not show that.
 * @returns The templates that get no routes for lack of it.
 */
export function completeRoutes(
  services: readonly Routable[],
  declarations: Declarations,
  servesLabels: boolean,
): ContainerSpec[] {
  const withheld: ContainerSpec[] = [];
  for (const [{ section, template }, routes] of labelRoutes(services, declarations))
    if (servesLabels) template.routing = { routes, fromLabels: true };
    else {
      withheld.push(template);
      section.value.remark(
        `Traefik's labels would serve ${routes[0]?.host} without any login that Traefik's own configuration adds, so they need ${CONSENT}`,
      );
    }
  for (const {
    section,
    template: { routing },
  } of services)
    for (const route of routing?.routes ?? []) {
      const own = section.get("x-godwit");
      route.port = own.attempt(() => routePort(route, exposedPortsOf(section), routing?.fromLabels)) ?? 0;
      route.certificateSecret &&= declarations.value("secret", route.certificateSecret, own);
    }
  return withheld;
}

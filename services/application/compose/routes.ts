/** Completes the routes of a compose file's services with what the rest of the file says. */

import { programOf } from "../../../proto/contract/image-name.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { routePort } from "../../../proto/contract/routes.ts";
import type { Declarations } from "./declarations.ts";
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

function addLabelRoutes(services: readonly Routable[], { files }: Declarations): void {
  const traefik = services.find(({ template }) => programOf(template.image) === "traefik");
  if (traefik !== undefined)
    return traefik.section.get("image").remark("the file has its own Traefik, so no labels become routes");
  const all = services.map((one) => ({ ...one, labels: givenLabels(one.section, files) }));
  const open = all.filter((one) => !hasOwnRoutes(one));
  const found = traefikRoutes(
    open.map(({ labels }) => labels),
    all.map(({ labels }) => labels),
  );
  for (const [at, { template }] of open.entries())
    if (found[at]?.[0] !== undefined) template.routing = { routes: found[at], fromLabels: true };
}

export function completeRoutes(services: readonly Routable[], declarations: Declarations): void {
  addLabelRoutes(services, declarations);
  for (const {
    section,
    template: { routing },
  } of services)
    for (const route of routing?.routes ?? []) {
      const own = section.get("x-godwit");
      route.port = own.attempt(() => routePort(route, exposedPortsOf(section), routing?.fromLabels)) ?? 0;
      route.certificateSecret &&= declarations.value("secret", route.certificateSecret, own);
    }
}

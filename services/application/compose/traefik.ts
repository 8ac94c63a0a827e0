/**
 * Turns Traefik's labels into routes. An unsupported option may be an access control, so a router that has one
 * keeps its service and its host names from being served. Labels never make the file invalid. Pure.
 */

import type { Route } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkRoutes, routeKey } from "../../../proto/contract/routes.ts";
import { GodwitError } from "../../../shared/error.ts";
import { asciiHost } from "../../../proto/settings/declared/routes.ts";
import type { Label } from "./process.ts";
import { quoted } from "../../yaml/source.ts";
import { matchesOf } from "./traefik-rule.ts";

type Labels = ReadonlyMap<string, Label>;

/** The usual names of Traefik's entry points. An entry point with another name may be meant for a private network. */
const SECURE_ENTRY = /^(https|(web[-_]?)?secured?)$/;
const PLAIN_ENTRY = /^(http|web|(web[-_]?)?insecure)$/;
/** These middlewares can be dropped: the proxy redirects to HTTPS by itself, and no application depends on compression. */
const DISPENSABLE = /^(redirectscheme|compress)(\.|$)/;
const ROUTER_OPTION =
  /^(rule|rulesyntax|entrypoints|middlewares|service|priority|tls|tls\.certresolver|(tls\.domains|observability)\b.*)$/;

const wordsOf = (label: Label | undefined): string[] => label?.text.toLowerCase().match(/[^\s,]+/g) ?? [];
const localName = (name: string): string => name.replace(/@(docker|swarm)$/, "");

/** Returns the options of each router, service or middleware. Traefik ignores the case of keys. */
function groupsOf(labels: Iterable<readonly [string, Label]>, kind: string): Map<string, Labels> {
  const groups = new Map<string, Map<string, Label>>();
  for (const [key, label] of labels) {
    const [, found, name = "", option = ""] =
      /^traefik\.http\.(\w+)\.([^.]+)\.(.+)$/s.exec(key.toLowerCase()) ?? [];
    if (found === kind) groups.set(name, (groups.get(name) ?? new Map<string, Label>()).set(option, label));
  }
  return groups;
}

const isSecure = (router: Labels): boolean =>
  wordsOf(router.get("entrypoints")).some((name) => SECURE_ENTRY.test(name)) ||
  router.entries().some(([option, { text }]) => option.startsWith("tls") && text !== "false");

/** Leaves out the routers for plain HTTP that have a twin for HTTPS, because the proxy only redirects there. */
function routersOf(labels: Labels): [string, Labels][] {
  const enable = labels.entries().find(([key]) => key.toLowerCase() === "traefik.enable")?.[1];
  if (!/^(true|t|1)$/i.test(enable?.text ?? "true")) return [];
  labels
    .entries()
    .find(([key]) => /^traefik\.((tcp|udp)\.routers|([^.]+\.)?frontend\.rule$)/i.test(key))?.[1]
    .value.remark("only the HTTP routers of Traefik 2 and 3 become routes");
  const all = [...groupsOf(labels, "routers")];
  const secured = new Set(all.flatMap(([, router]) => (isSecure(router) ? [router.get("rule")?.text] : [])));
  return all.filter(
    ([, router]) => isSecure(router) || !router.has("entrypoints") || !secured.has(router.get("rule")?.text),
  );
}

/** Returns the label that Godwit cannot honour, and why. */
function obstacleOf(
  router: Labels,
  dispensable: ReadonlySet<string>,
): [Label | undefined, string] | undefined {
  const [middlewares, entries] = [router.get("middlewares"), router.get("entrypoints")];
  const needed = wordsOf(middlewares).find((name) => !dispensable.has(localName(name)));
  if (needed !== undefined) return [middlewares, `Godwit has no middleware ${quoted(needed)}`];
  if (entries && !wordsOf(entries).some((name) => SECURE_ENTRY.test(name) || PLAIN_ENTRY.test(name)))
    return [entries, `the entry point ${quoted(entries.text)} may be a private one`];
  const option = router.keys().find((one) => !ROUTER_OPTION.test(one));
  return option === undefined ? undefined : [router.get(option), `Godwit has no option ${quoted(option)}`];
}

/** Returns 0 if the labels name no port. */
function portOf(router: Labels, services: ReadonlyMap<string, Labels>): number {
  const [name] = wordsOf(router.get("service"));
  const service = name === undefined ? services.values().next().value : services.get(localName(name));
  if (name === undefined ? services.size > 1 : service === undefined)
    throw new GodwitError("invalid", "it names none of the Traefik services that these labels define");
  const server = (option: string) => service?.get(`loadbalancer.server.${option}`)?.text;
  if ((server("scheme") ?? "http") !== "http" || server("url") !== undefined)
    throw new GodwitError("invalid", "routes lead only to plain HTTP in the service's own containers");
  const port = server("port") ?? "0";
  if (!/^\d{1,5}$/.test(port)) throw new GodwitError("invalid", `${quoted(port)} is not a port`);
  return Number(port);
}

/** Returns undefined, and says why, if one of the routers cannot be served. */
function routesOfService(labels: Labels, dispensable: ReadonlySet<string>): Route[] | undefined {
  const services = groupsOf(labels, "services");
  const routes = new Map<string, Route>();
  for (const [name, router] of routersOf(labels)) {
    const rule = router.get("rule");
    const [label = rule ?? router.values().next().value, obstacle] = obstacleOf(router, dispensable) ?? [];
    try {
      if (obstacle !== undefined || rule === undefined)
        throw new GodwitError("invalid", obstacle ?? "it has no rule");
      const port = portOf(router, services);
      for (const { host, path } of matchesOf(rule.text)) {
        const route = { host: asciiHost(host), path: path.replace(/\/$/, ""), port, certificateSecret: "" };
        routes.set(`${routeKey(route)} ${port}`, route);
      }
      checkRoutes([...routes.values()]);
    } catch (error) {
      if (!(error instanceof GodwitError)) throw error;
      return label?.value.remark(
        `the service gets no routes because of the router ${quoted(name)}: ${error.message}`,
      );
    }
  }
  return [...routes.values()];
}

const rulesOf = (labels: Labels): Label[] =>
  routersOf(labels).flatMap(([, router]) => router.get("rule") ?? []);

/**
 * Returns the routes for each of the services' labels.
 * @param all includes the labels of the file's other services, which may define middlewares
 */
export function traefikRoutes(services: readonly Labels[], all: readonly Labels[]): Route[][] {
  const middlewares = [
    ...groupsOf(
      all.flatMap((labels) => [...labels]),
      "middlewares",
    ),
  ];
  const dispensable = new Set(
    middlewares.flatMap(([name, options]) =>
      options.keys().every((one) => DISPENSABLE.test(one)) ? name : [],
    ),
  );
  const routes = new Map(services.map((labels) => [labels, routesOfService(labels, dispensable)]));
  // The requests for a path that is not served would go to the service that has the rest of the host.
  const unserved = services.filter((labels) => routes.get(labels) === undefined);
  for (const cause of unserved) {
    const hosts = new Set(rulesOf(cause).flatMap(({ text }) => text.split(/[`"]/).map(asciiHost)));
    for (const labels of services) {
      const shared = routes.get(labels)?.find(({ host }) => hosts.has(host));
      if (shared === undefined) continue;
      rulesOf(labels)[0]?.value.remark(
        `the service gets no routes, because it shares ${shared.host} with one that gets none`,
      );
      routes.delete(labels);
      unserved.push(labels);
    }
  }
  return services.map((labels) => routes.get(labels) ?? []);
}

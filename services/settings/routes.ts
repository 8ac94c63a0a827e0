/** The host names and paths under which the cluster's proxy serves a container. */

import type { Domains, Route, Routing } from "../../proto/gen/godwit/v1/spec.ts";
import { checkRoutes, routeKey } from "../../proto/contract/routes.ts";
import { GodwitError } from "../../shared/error.ts";
import { bareFlag, type Field, flag, type GivenFlags, key, oneOf } from "./field.ts";

/** Returns the name in lower case and in punycode. What is no host name is left for the check to refuse. */
export function asciiHost(text: string): string {
  const isInternational = /\P{ASCII}/u.test(text) && /^[a-zA-Z0-9.\P{ASCII}-]+$/u.test(text);
  const host = (isInternational && URL.parse(`https://${text}`)?.hostname) || text.toLowerCase();
  return host.replace(/\.$/, "");
}

function parseRoute(text: string): Route {
  const [address = "", ...options] = text.split(",");
  const [, host, path = ""] = /^(?:https:\/\/)?([^/:]+)(\/.*)?$/s.exec(address) ?? [];
  const [port, certificateSecret] = [/^port=([1-9]\d{0,4})$/, /^certificate=(.+)$/].map(
    (form) => options.flatMap((option) => form.exec(option)?.[1] ?? [])[0],
  );
  if (host === undefined || options.length !== [port, certificateSecret].filter(Boolean).length)
    throw new GodwitError(
      "invalid",
      `invalid route ${JSON.stringify(text)}; use HOST[/PATH][,port=N][,certificate=SECRET], such as shop.example.org/api,port=8080`,
    );
  return {
    host: asciiHost(host),
    path: path.replace(/\/$/, ""),
    port: Number(port ?? 0),
    certificateSecret: certificateSecret ?? "",
  };
}

function addRoute(text: string, before: readonly Route[] = []): Route[] {
  const route = parseRoute(text);
  checkRoutes([route]);
  return [...before, route];
}

export const routeText = ({ certificateSecret, host, path, port }: Route): string =>
  [host + path, port && `port=${port}`, certificateSecret && `certificate=${certificateSecret}`]
    .filter(Boolean)
    .join();

/** Returns a line for each address. The cluster's notices say if one is not served. */
export const addressLines = (name: string, given: Routing | undefined): string[] =>
  given?.routes.map(({ host, path }) => `${name}: https://${host}${path}`) ?? [];

const routingOf = (routes: Route[] = []): Routing | undefined =>
  routes.length === 0 ? undefined : { routes };

export const routing: Field<Routing | undefined> = {
  flag: flag<Routing | undefined>(
    "--route <host[/path]>",
    "serve it by HTTPS under this name; in full: HOST/PATH,port=N,certificate=SECRET; can be repeated",
    (text, before) => routingOf(addRoute(text, before?.routes)),
  ),
  key: key<Routing | undefined>(
    "routes",
    (map, name) =>
      routingOf(
        map.parsedList(
          name,
          'a list of routes such as shop.example.org or, in quotes, "example.org/api,port=8080"',
          addRoute,
        ),
      ),
    (given) => given?.routes.map(routeText),
  ),
  absent: undefined,
};

/** These are flags of `project set`. */
export const DOMAINS = oneOf(
  flag<Domains>(
    "--domain <name>",
    "limit its routes to this domain and its subdomains; can be repeated, and replaces the earlier list",
    (text, before) => ({ list: [...(before?.list ?? []), asciiHost(text)] }),
  ),
  bareFlag<Domains>("--any-domain", "let its routes have any host name again", { list: [] }),
);

export const UNROUTE = flag<Route[]>("--unroute <host[/path]>", "remove a route; can be repeated", addRoute);

/** Returns the routes with the changes that the flags of `update` ask for. A route replaces that of the same host and path. */
export function changedRouting(before: Routing | undefined, given: GivenFlags): Routing | undefined {
  const routes = new Map(before?.routes.map((route) => [routeKey(route), route]));
  for (const route of UNROUTE.value(given) ?? [])
    if (!routes.delete(routeKey(route)))
      throw new GodwitError("not-found", `the container has no route ${route.host}${route.path}`);
  for (const route of routing.flag?.value(given)?.routes ?? []) routes.set(routeKey(route), route);
  return routingOf([...routes.values()]);
}

/** The host names and paths under which the cluster's proxy serves a container. */

import { GodwitError, malformed } from "../../../shared/error.ts";
import { checkRoutes, routeKey } from "../../contract/routes.ts";
import type { Domains, Route, Routing } from "../../gen/godwit/v1/spec.ts";
import { bareFlag, converted, flag, listFlag, oneOf } from "../flag.ts";
import { list } from "../forms.ts";
import { type Settings, STORED_BY_HOST } from "../setting.ts";

/** Returns the name in lower case and in punycode. An invalid host name is refused later, by `checkRoutes`. */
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
    throw malformed(
      "route",
      text,
      "HOST[/PATH][,port=N][,certificate=SECRET], such as shop.example.org/api,port=8080",
    );
  const route = {
    host: asciiHost(host),
    path: path.replace(/\/$/, ""),
    port: Number(port ?? 0),
    certificateSecret: certificateSecret ?? "",
  };
  checkRoutes([route]);
  return route;
}

export const routeText = ({ certificateSecret, host, path, port }: Route): string =>
  [host + path, port && `port=${port}`, certificateSecret && `certificate=${certificateSecret}`]
    .filter(Boolean)
    .join();

/** Returns a line with the URL of each route, whether or not the proxy serves it. */
export const addressLines = (name: string, given: Routing | undefined): string[] =>
  given?.routes.map(({ host, path }) => `${name}: https://${host}${path}`) ?? [];

const routingOf = (routes: Route[] = []): Routing | undefined =>
  routes.length === 0 ? undefined : { routes };

const ROUTES = list(
  ["routes", 'a list of routes such as shop.example.org or, in quotes, "example.org/api,port=8080"'],
  "--route <host[/path]>",
  "serve it by HTTPS under this name; in full: HOST/PATH,port=N,certificate=SECRET",
  parseRoute,
  routeText,
);
const UNROUTE = listFlag("--unroute <host[/path]>", "remove a route", parseRoute);

export const routing: Settings["routing"] = {
  flag: converted(ROUTES.flag, routingOf),
  key: {
    names: ROUTES.key.names,
    read: (map) => routingOf(ROUTES.key.read(map)),
    write: ({ routes }) => ({ routes: routes.map(routeText) }),
  },
  update: {
    options: [...UNROUTE.options, ...ROUTES.flag.options],
    apply: (before, given) => {
      const routes = new Map(before?.routes.map((route) => [routeKey(route), route]));
      for (const route of UNROUTE.value(given) ?? [])
        if (!routes.delete(routeKey(route)))
          throw new GodwitError("not-found", `the container has no route ${route.host}${route.path}`);
      for (const route of ROUTES.flag.value(given) ?? []) routes.set(routeKey(route), route);
      return routingOf([...routes.values()]);
    },
  },
  // The host records the routes, so that a container restored from kept files has them.
  change: STORED_BY_HOST,
  check: ({ routes }) => checkRoutes(routes),
  json: (given) => ({ routes: given?.routes.map(routeText) ?? [] }),
  rows: (given) => ({ Routes: given?.routes.map(routeText).join(", ") || undefined }),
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

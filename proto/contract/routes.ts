/** Rules for routes and domains. Their names and paths go into the proxy's configuration, so few characters are allowed. Pure. */

import { MAX_PORT } from "./limits.ts";
import { checkSecretName } from "./secrets.ts";
import type { Route } from "../gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";

export const MAX_ROUTES = 64;
const MAX_DOMAINS = 256;
const MAX_HOST = 253;
const MAX_PATH = 255;
const LABEL = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
const PATH = /^(\/(?!\.\.?(\/|$))[\w.~@:+-]+)*$/;

/** Two routes with the same key count as one. Paths that differ only in case are most likely a mistake. */
export const routeKey = ({ host, path }: Pick<Route, "host" | "path">): string => host + path.toLowerCase();

function checkHost(host: string): void {
  // Browsers read a name whose last label is a number as an IP address.
  const isName = host.length <= MAX_HOST && /(^|\.)[a-z][^.]*$/.test(host);
  if (!isName || !host.split(".").every((label) => LABEL.test(label)))
    throw new GodwitError(
      "invalid",
      `${JSON.stringify(host.slice(0, 80))} is not a valid host name: use up to ${MAX_HOST} lower-case letters, digits, dashes and dots, such as shop.example.org`,
    );
}

/** Port 0 is valid in a request: the scheduler then chooses the port. */
export function checkRoutes(routes: readonly Route[]): void {
  if (routes.length > MAX_ROUTES)
    throw new GodwitError("invalid", `a container can have at most ${MAX_ROUTES} routes`);
  const keys = new Set<string>();
  for (const route of routes) {
    const { certificateSecret, host, path, port } = route;
    checkHost(host);
    if (path.length > MAX_PATH || !PATH.test(path))
      throw new GodwitError(
        "invalid",
        `${JSON.stringify(path.slice(0, 80))} is not a valid path for a route: use up to ${MAX_PATH} letters, digits and . _ ~ @ : + - between single slashes, such as /api/v1`,
      );
    if (port > MAX_PORT)
      throw new GodwitError("invalid", `the port of a route must be from 1 to ${MAX_PORT}`);
    if (certificateSecret !== "") checkSecretName({ config: false, name: certificateSecret });
    if (keys.has(routeKey(route)))
      throw new GodwitError("invalid", `the route ${host}${path} is given twice`);
    keys.add(routeKey(route));
  }
}

export function checkDomains(domains: readonly string[]): void {
  if (domains.length > MAX_DOMAINS)
    throw new GodwitError("invalid", `a project can have at most ${MAX_DOMAINS} domains`);
  domains.forEach(checkHost);
}

/** Many images expose SSH or HTTPS beside their port for plain HTTP. */
const NOT_HTTP: readonly number[] = [22, 443];

/**
 * Returns the route's port, or else the only HTTP port among `offered` (such as "80/tcp"); undefined if there is none.
 * @param takesLowest chooses the lowest of several ports, as Traefik does, instead of throwing
 */
export function routePort(
  { host, path, port }: Route,
  offered: readonly string[],
  takesLowest = false,
): number | undefined {
  if (port !== 0) return port;
  const choices = [...new Set(offered.map((text) => Number(/^(\d+)(?:\/tcp)?$/.exec(text)?.[1])))]
    .filter((one) => one > 0 && one <= MAX_PORT && !NOT_HTTP.includes(one))
    .sort((a, b) => a - b);
  if (choices.length > 1 && !takesLowest)
    throw new GodwitError(
      "invalid",
      `the route ${host}${path} could lead to several ports (${choices.slice(0, 8).join(", ")}): choose one, such as "${host}${path},port=${choices[0]}"`,
    );
  return choices[0];
}

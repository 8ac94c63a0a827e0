/** Makes Caddy's configuration from the routes. Pure: the same routes in any order give the same text. */

import { hash } from "node:crypto";

import type { IngressSettings } from "../../../proto/gen/godwit/v1/ingress.ts";
import type { ServedRoute } from "../../../scheduler/mod.ts";

export const ADMIN_SOCKET = "/run/admin.sock";
export const ACME_ROOT_FILE = "/data/acme-root.pem";
/** Caddy fetches the certificates of secrets from itself, at this address. */
const KEY_SERVER = "127.0.0.1:2020";

type Target = Pick<ServedRoute, "address" | "host" | "path" | "port">;

export interface Sites {
  readonly routes: readonly Target[];
  /** The hosts for which Caddy gets certificates. */
  readonly managed: readonly string[];
  /** The chain and key of each host that brings its own. */
  readonly uploaded: ReadonlyMap<string, string>;
}

/** Each authority has a folder in /data and a log in /run with this name. */
export const storeOf = ({ acmeUrl }: IngressSettings): string =>
  acmeUrl === "" ? "internal" : `acme-${hash("sha256", acmeUrl).slice(0, 12)}`;

/** Caddy has no way to quote a host name. The scheduler accepts no others, and this does not rely on that. */
const isPlainHost = (host: string): boolean => /^[a-z0-9-]+(\.[a-z0-9-]+)*$/.test(host);

/** Caddy's plain matcher of paths ignores case, and knows globs and placeholders. */
const patternOf = (path: string): string =>
  `^${path.replace(/\/+$/, "").replace(/[^\w/\u0080-\uffff]/g, (one) => `\\x${Buffer.from(one).toString("hex")}`)}(/|$)`;

/**
 * A connection to a service stays with its replica, so under steady load a pool would never find a new replica or leave
 * an unhealthy one. Caddy cannot limit a connection's age. But it has a pool for each spelling of an address, and the zone
 * of an IPv4 address means nothing. So the zone is the last digit of the time, and each pool serves for a second.
 */
const CHOOSE_POOL = {
  handler: "map",
  source: "{time.now.unix}",
  destinations: ["{pool}"],
  mappings: [{ input_regexp: "^.*(.)$", outputs: ["${1}"] }],
};

const proxyTo = ({ address, port }: Target) => ({
  handler: "reverse_proxy",
  upstreams: [{ dial: `[::ffff:${address}%{pool}]:${port}` }],
  // The idle timeout is short, because a later close would wake a sleeper, or race with the application's own close.
  transport: {
    protocol: "http",
    compression: false,
    keep_alive: { idle_timeout: "1s", max_idle_conns_per_host: 1024 },
  },
  load_balancing: { retries: 20, try_duration: "30s", try_interval: "250ms" },
  // Caddy replaces the X-Forwarded headers by itself, and would pass these on from the client.
  headers: { request: { set: { "X-Real-Ip": ["{http.request.remote.host}"] }, delete: ["Forwarded"] } },
  // A reload closes WebSockets after this time.
  stream_close_delay: "87600h",
});

const answer = (fields: object) => [{ handler: "static_response", ...fields }];

const server = (listen: string, routes: readonly object[]) => ({
  listen: [listen],
  protocols: ["h1"],
  automatic_https: { disable: true },
  routes: [...routes, { handle: answer({ status_code: 404 }) }],
});

const issuerOf = ({ acmeRoot, acmeUrl, email }: IngressSettings) =>
  acmeUrl === ""
    ? { module: "internal" }
    : {
        module: "acme",
        ca: acmeUrl,
        email,
        trusted_roots_pem_files: acmeRoot === "" ? [] : [ACME_ROOT_FILE],
      };

export function caddyConfig(settings: IngressSettings, sites: Sites): string {
  const routes = sites.routes
    .filter(({ host }) => isPlainHost(host))
    .sort((a, b) => b.path.length - a.path.length || (a.host + a.path < b.host + b.path ? -1 : 1));
  const proxies = routes.map((route) => ({
    match: [
      { host: [route.host], ...(route.path !== "" && { path_regexp: { pattern: patternOf(route.path) } }) },
    ],
    handle: [CHOOSE_POOL, proxyTo(route)],
  }));
  const redirect = {
    match: [{ host: [...new Set(routes.map(({ host }) => host))] }],
    handle: answer({
      status_code: 308,
      headers: { Location: ["https://{http.request.host}{http.request.uri}"] },
    }),
  };
  // Caddy fetches an uploaded certificate per handshake, which affects only that host. A cached certificate would be served
  // for all of its names, even another project's, and an unreadable one would make Caddy refuse the whole configuration.
  const uploaded = [...sites.uploaded.keys()].filter(isPlainHost).sort();
  const keys = uploaded.map((host) => ({
    match: [{ path: [`/${host}`] }],
    handle: answer({ body: sites.uploaded.get(host) }),
  }));
  const issuers = [issuerOf(settings)];
  const policies = uploaded.map((host) => ({
    subjects: [host],
    issuers,
    get_certificate: [{ via: "http", url: `http://${KEY_SERVER}/${host}` }],
  }));
  const writer = { output: "file", filename: `/run/${storeOf(settings)}.log`, roll_size_mb: 4, roll_keep: 1 };
  return JSON.stringify({
    // Caddy reloads only if the text has changed. This hash forces a reload when the same file has a new root certificate.
    "@id": hash("sha256", settings.acmeRoot),
    admin: { listen: `unix/${ADMIN_SOCKET}`, config: { persist: false } },
    storage: { module: "file_system", root: `/data/${storeOf(settings)}` },
    logging: { logs: { certificates: { writer, encoder: { format: "json" }, include: ["tls"] } } },
    apps: {
      pki: { certificate_authorities: { local: { name: "Godwit ingress", install_trust: false } } },
      tls: {
        certificates: { automate: sites.managed.filter(isPlainHost).sort() },
        automation: { policies: [...policies, { issuers }], renew_interval: "1m" },
      },
      http: {
        servers: {
          https: { ...server(":443", proxies), protocols: ["h1", "h2"], tls_connection_policies: [{}] },
          http: server(":80", [redirect]),
          keys: server(KEY_SERVER, keys),
        },
      },
    },
  });
}

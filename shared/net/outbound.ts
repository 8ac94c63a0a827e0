/**
 * Makes requests to servers outside the cluster, through the system's proxies and with its certificate authorities. By
 * itself, Node's `fetch` uses neither.
 */

import { getCACertificates, setDefaultCACertificates } from "node:tls";

import { GodwitError, messageOf } from "../error.ts";
import { http } from "./http.ts";

type Environment = Readonly<Record<string, string | undefined>>;

const VARIABLES = [
  ...["http_proxy", "https_proxy", "no_proxy"].flatMap((name) => [name, name.toUpperCase()]),
  ...["SSL_CERT_FILE", "SSL_CERT_DIR"],
];
/** These hosts bypass the proxy, which would resolve them to its own machine. restic and skopeo bypass it too. */
const LOOPBACK = "localhost,127.0.0.1,[::1]";

/** Picks the variables that another program needs to use the same proxies and authorities. */
export const outboundVariables = (env: Environment): Record<string, string> =>
  Object.fromEntries(VARIABLES.flatMap((name) => (env[name] === undefined ? [] : [[name, env[name]]])));

const variable = (name: string): string => process.env[name] || process.env[name.toUpperCase()] || "";

function proxyIn(name: string): string {
  const text = variable(name);
  // curl accepts a proxy without a scheme, so people write it that way.
  const url = text === "" || text.includes("://") ? text : `http://${text}`;
  if (url === "" || /^https?:$/.test(URL.parse(url)?.protocol ?? "")) return url;
  // The message leaves the value out, because it may contain a password.
  throw new GodwitError("refused", `${name} must name an HTTP proxy, such as http://proxy.example.org:3128`);
}

let hasProxies = false;
let hasAuthorities = false;

/** Reading the authorities blocks the thread for a moment, so a daemon calls this before it begins to serve. */
export function loadSystemAuthorities(): void {
  if (hasAuthorities) return;
  setDefaultCACertificates([...getCACertificates("default"), ...getCACertificates("system")]);
  hasAuthorities = true;
}

function useProxies(): void {
  if (hasProxies) return;
  const skipped = variable("no_proxy");
  http.setGlobalProxyFromEnv({
    http_proxy: proxyIn("http_proxy"),
    https_proxy: proxyIn("https_proxy"),
    no_proxy: skipped === "*" ? skipped : `${skipped},${LOOPBACK}`,
  });
  hasProxies = true;
}

/** `fetch` only says "fetch failed". The reason is in its innermost cause. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join(", ");
  return error instanceof Error && error.cause instanceof Error ? reasonOf(error.cause) : messageOf(error);
}

/**
 * Works like `fetch`. It changes this thread's defaults for HTTP and TLS, so the library must not call it. Connections
 * within the cluster are not affected, because each names its own authority and none uses the default agent.
 * @throws GodwitError `unavailable` with the reason, if no answer came
 */
export async function fetchOutside(url: string, options: RequestInit): Promise<Response> {
  const { host, protocol } = new URL(url);
  useProxies();
  if (protocol === "https:" || variable("http_proxy").startsWith("https:")) loadSystemAuthorities();
  try {
    return await fetch(url, options);
  } catch (cause) {
    const name = [`${protocol.slice(0, -1)}_proxy`, "http_proxy"].find((one) => variable(one) !== "");
    const proxy = name === undefined ? "" : ` (${name} names the proxy ${new URL(proxyIn(name)).host})`;
    throw new GodwitError("unavailable", `cannot reach ${host}: ${reasonOf(cause)}${proxy}`, { cause });
  }
}

/**
 * Reads a user's contexts. A context is a cluster's addresses and authority, with a login, a token or a certificate for it.
 * Each is one JSON file, so that it can be replaced atomically.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { isAbsolute, join } from "node:path";

import { GodwitError, messageOf } from "../../shared/error.ts";
import type { OidcClient, Tokens } from "./oidc.ts";

export interface Environment {
  readonly [name: string]: string | undefined;
}

export interface StoredLogin extends OidcClient, Tokens {
  /** When the ID token arrived, by this machine's clock. */
  readonly receivedAtMs: number;
}

export interface Context {
  /** Addresses in the form of GODWIT_API. */
  readonly api: string;
  /** The cluster's authority, as PEM. */
  readonly ca?: string | undefined;
  /** The certificate and its key stay in their own files, where they are renewed. These are the paths. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly token?: string | undefined;
  readonly login?: StoredLogin | undefined;
  /** The name that the API gave the user at the login. */
  readonly user?: string | undefined;
  /** A context that was logged out of must not fall back to the rights of a socket. */
  readonly isLoggedOut?: boolean;
}

const NAME = /^[A-Za-z0-9][\w.-]{0,99}$/;

function folderIfAny({ HOME: home, XDG_CONFIG_HOME: config }: Environment): string | undefined {
  if (config !== undefined && isAbsolute(config)) return join(config, "godwit/contexts");
  return home ? join(home, ".config/godwit/contexts") : undefined;
}

export function contextsFolder(env: Environment): string {
  const folder = folderIfAny(env);
  if (folder !== undefined) return folder;
  throw new GodwitError("invalid", "contexts are kept below HOME or XDG_CONFIG_HOME, and neither is set");
}

export function contextFile(name: string, env: Environment): string {
  if (NAME.test(name)) return join(contextsFolder(env), `${name}.json`);
  throw new GodwitError(
    "invalid",
    `${JSON.stringify(name)} is not a context's name, which has up to 100 letters, digits, dots and dashes`,
  );
}

export const currentFile = (env: Environment): string => join(contextsFolder(env), "current");

/** A folder that this user cannot enter is somebody else's, as after `su` without a new HOME. */
const isAbsent = (error: unknown): boolean =>
  ["ENOENT", "ENOTDIR", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "");

function readPrivate(path: string): string | undefined {
  let found;
  try {
    found = statSync(path);
  } catch (error) {
    if (isAbsent(error)) return undefined;
    throw error;
  }
  if (found.uid !== process.getuid?.())
    throw new GodwitError("refused", `${path} belongs to another user; set HOME to your own folder`);
  if ((found.mode & 0o077) !== 0)
    throw new GodwitError("refused", `other users can open ${path}; run chmod 600 ${path}`);
  return readFileSync(path, "utf8");
}

export function contextNames(env: Environment): string[] {
  try {
    return readdirSync(contextsFolder(env))
      .flatMap((file) => /^(.+)\.json$/.exec(file)?.[1] ?? [])
      .filter((name) => NAME.test(name))
      .sort();
  } catch (error) {
    if (isAbsent(error)) return [];
    throw error;
  }
}

export const currentContext = (env: Environment): string | undefined =>
  (folderIfAny(env) && readPrivate(currentFile(env))?.trim()) || undefined;

function checked(value: unknown): Context {
  const { api, ca, cert, key, login, token } = Object(value) as Context;
  const { clientId, idToken, issuer, lifetimeMs, receivedAtMs } = Object(login) as StoredLogin;
  const texts = [
    api,
    ca ?? "",
    cert ?? "",
    key ?? "",
    token ?? "",
    ...(login ? [clientId, idToken, issuer] : []),
  ];
  if (
    texts.some((text) => typeof text !== "string") ||
    (login && !Number.isFinite(lifetimeMs + receivedAtMs))
  )
    throw new Error("a field is missing or has the wrong type");
  return value as Context;
}

export function findContext(name: string, env: Environment): Context | undefined {
  const path = contextFile(name, env);
  const text = readPrivate(path);
  try {
    return text === undefined ? undefined : checked(JSON.parse(text));
  } catch (cause) {
    // The parser's message would quote the file, and with it a token.
    const reason = cause instanceof SyntaxError ? "it is not JSON" : messageOf(cause);
    throw new GodwitError(
      "corrupt",
      `${path} is damaged (${reason}); 'godwit context rm ${name}' removes it`,
    );
  }
}

export function readContext(name: string, env: Environment): Context {
  const context = findContext(name, env);
  if (context !== undefined) return context;
  const known = contextNames(env).join(", ");
  throw new GodwitError(
    "not-found",
    `there is no context ${name}; ${known === "" ? "'godwit login ADDRESS' makes one" : `you have ${known}`}`,
  );
}

/** Returns the context that is used without `--api`. Undefined means that a variable names the cluster, or nothing does. */
export function chosenContext(env: Environment): string | undefined {
  if (env["GODWIT_API"]) return undefined;
  return env["GODWIT_CONTEXT"] || (env["GODWIT_DEV_DATA"] ? undefined : currentContext(env));
}

export const CREDENTIAL_VARIABLES = ["GODWIT_TOKEN", "GODWIT_TLS_CA", "GODWIT_TLS_CERT", "GODWIT_TLS_KEY"];

/**
 * Makes `env` name this context, as `--context` does. Credentials that were set together with GODWIT_API belong to that
 * other cluster, so they are dropped with it.
 */
export function selectContext(name: string, env: Record<string, string | undefined>): void {
  contextFile(name, env);
  if (env["GODWIT_API"]) for (const variable of ["GODWIT_API", ...CREDENTIAL_VARIABLES]) delete env[variable];
  env["GODWIT_CONTEXT"] = name;
}

export const loggedOut = (name: string): GodwitError =>
  new GodwitError(
    "unauthenticated",
    `you are not logged in to ${name}; run 'godwit login --context ${name}'`,
  );

/** Returns a context as environment variables. Credentials in `env` take precedence, and the stored login is then left out. */
export function variablesOf(name: string, env: Environment): { env: Environment; context: Context } {
  const stored = readContext(name, env);
  const base = { ...env, GODWIT_API: stored.api, GODWIT_TLS_CA: env["GODWIT_TLS_CA"] || stored.ca };
  if (env["GODWIT_TOKEN"] !== undefined || env["GODWIT_TLS_CERT"])
    return { env: base, context: { ...stored, login: undefined } };
  const { cert, isLoggedOut, key, login, token } = stored;
  if (isLoggedOut === true) throw loggedOut(name);
  return {
    env: { ...base, GODWIT_TOKEN: login?.idToken ?? token, GODWIT_TLS_CERT: cert, GODWIT_TLS_KEY: key },
    context: stored,
  };
}

/** Parses the settings for services outside the cluster: the provider of logins, hooks, and the power of hosts. Pure. */

import { isName } from "../../proto/contract/ids.ts";
import { isLoopback } from "../../shared/net/loopback.ts";
import type { OidcConfig } from "../client/oidc.ts";
import { checkAbsolute, Fields, refuseUnknown, wrong } from "./config-fields.ts";

export interface HookConfig {
  readonly name: string;
  /** Kinds such as "node.lost" or "migration.*". None means all. */
  readonly events: readonly string[];
  readonly target: { readonly url: string; readonly key: Buffer } | { readonly command: readonly string[] };
}

export interface PowerConfig {
  /** A program and its arguments, in which NODE_PLACEHOLDER stands for the node's name. */
  readonly off: readonly string[];
  readonly on: readonly string[];
  readonly commandMs: number;
  readonly offMs: number;
  readonly onMs: number;
}

export const NODE_PLACEHOLDER = "{node}";
const MIN_KEY_BYTES = 16;

function section(setting: string, value: unknown, known: readonly string[]): Fields {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw wrong(`${setting} must be an object with ${known.join(", ")}`);
  refuseUnknown(value, known, `${setting}: `);
  return new Fields(new Map(Object.entries(value)), `${setting}.`);
}

export function parseUrl(setting: string, text: string): string {
  const url = URL.parse(text);
  if (url === null || !["http:", "https:"].includes(url.protocol) || url.username !== "")
    throw wrong(`${setting} must be a URL with http:// or https://, and without a user`);
  return text;
}

export function parseOidc(value: unknown): OidcConfig {
  const read = section("oidc", value, [
    "issuer",
    "clientId",
    "clientSecret",
    "scope",
    "nameClaim",
    "groupsClaim",
    "cliClientId",
    "cliClientSecret",
    "allowUnverifiedEmail",
    "userInfo",
    "webParameters",
  ]);
  const issuer = parseUrl("oidc.issuer", read.text("issuer"));
  if (!issuer.startsWith("https:") && !isLoopback(new URL(issuer).hostname))
    throw wrong("oidc.issuer must begin with https://");
  const publicSecret = read.optionalText("cliClientSecret");
  if (publicSecret !== undefined && publicSecret === read.optionalText("clientSecret"))
    throw wrong("oidc.cliClientSecret is given to anybody who asks, so it must not be oidc.clientSecret");
  return {
    issuer,
    clientId: read.text("clientId"),
    clientSecret: read.optionalText("clientSecret"),
    scope: read.optionalText("scope"),
    nameClaim: read.optionalText("nameClaim") ?? "email",
    groupsClaim: read.optionalText("groupsClaim") ?? "groups",
    cliClientId: read.optionalText("cliClientId"),
    cliClientSecret: publicSecret,
    webParameters: read.optionalText("webParameters"),
    ...(read.flag("allowUnverifiedEmail") && { allowUnverifiedEmail: true }),
    ...(read.flag("userInfo") && { userInfo: true }),
  };
}

function parseHook(value: unknown): HookConfig {
  const read = section("hooks", value, ["name", "events", "url", "secret", "command"]);
  const [name, events, url, command] = [
    read.text("name"),
    read.texts("events"),
    read.optionalText("url"),
    read.texts("command"),
  ];
  if (!isName(name)) throw wrong("hooks.name must have only lower-case letters, digits and dashes");
  if ((url === undefined) === (command[0] === undefined))
    throw wrong(`the hook ${name} needs either url or command`);
  if (url === undefined) {
    checkAbsolute("hooks.command", command[0] ?? "");
    return { name, events, target: { command } };
  }
  const key = Buffer.from(read.text("secret").replace(/^whsec_/, ""), "base64");
  if (key.length < MIN_KEY_BYTES)
    throw wrong(`the secret of the hook ${name} is too short: use 'openssl rand -base64 32'`);
  return { name, events, target: { url: parseUrl("hooks.url", url), key } };
}

export function parsePower(value: unknown): PowerConfig {
  const read = section("power", value, ["off", "on", "commandSeconds", "offSeconds", "onSeconds"]);
  const command = (name: string): string[] => {
    const words = read.texts(name);
    const [program] = words;
    if (program === undefined)
      throw wrong(`power.${name} is missing: give a program and its arguments as a list`);
    // A host chooses its own name, so the name must not select the program.
    if (program.includes(NODE_PLACEHOLDER))
      throw wrong(`power.${name} may have ${NODE_PLACEHOLDER} only in the program's arguments`);
    checkAbsolute(`power.${name}`, program);
    return words;
  };
  const ms = (name: string, byDefault: number): number => 1_000 * read.integer(name, byDefault, 1, 3_600);
  return {
    off: command("off"),
    on: command("on"),
    commandMs: ms("commandSeconds", 30),
    offMs: ms("offSeconds", 120),
    onMs: ms("onSeconds", 600),
  };
}

export function parseHooks(value: unknown): HookConfig[] {
  if (!Array.isArray(value)) throw wrong("hooks must be a list");
  const hooks = value.map(parseHook);
  if (new Set(hooks.map(({ name }) => name)).size < hooks.length) throw wrong("two hooks have the same name");
  return hooks;
}

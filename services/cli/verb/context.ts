/** `context`: lists, adds, chooses and removes the clusters that this user works with. */

import { resolve } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import { lockContext, setCurrent } from "../../client/context-writer.ts";
import {
  chosenContext,
  type Context,
  contextNames,
  CREDENTIAL_VARIABLES,
  findContext,
  readContext,
} from "../../client/contexts.ts";
import { apiAddresses } from "../../client/address.ts";
import { type Column, type OutputFormat, printList } from "../output.ts";
import { remark, say } from "../../local/say.ts";

const { env } = process;

/** Says which variables keep commands from using the current context as it is stored. */
export function warnOfVariables(): void {
  const set = ["GODWIT_API", "GODWIT_DEV_DATA", ...CREDENTIAL_VARIABLES].filter((name) => env[name]);
  if (set.length > 0) remark(`Variables win over the current context. To use it: unset ${set.join(" ")}`);
}

function accessOf({ cert, isLoggedOut, login, token }: Context): string {
  if (isLoggedOut === true) return "logged out";
  if (login !== undefined) return "login";
  if (token !== undefined) return "token";
  return cert === undefined ? "local" : "certificate";
}

const rowOf = (name: string, context: Context, chosen: string | undefined) => ({
  name,
  current: name === chosen,
  addresses: context.api.split(","),
  access: accessOf(context),
  user: context.user ?? null,
});

const COLUMNS: Column<ReturnType<typeof rowOf>>[] = [
  { title: "NAME", cell: ({ name }) => name },
  { title: "CURRENT", cell: ({ current }) => (current ? "*" : "") },
  { title: "ADDRESSES", cell: ({ addresses }) => addresses.join() },
  { title: "ACCESS", cell: ({ access }) => access },
  { title: "USER", cell: ({ user }) => user ?? "" },
];

export async function listContexts({ output }: { readonly output: OutputFormat }): Promise<void> {
  const chosen = chosenContext(env);
  const rows = contextNames(env).map((name) => rowOf(name, readContext(name, env), chosen));
  await printList(output, rows, COLUMNS, (row) => row);
  if (rows.length > 0 && output !== "json") warnOfVariables();
}

export async function addContext(name: string, options: { readonly api?: string }): Promise<void> {
  const addresses = apiAddresses(options.api, env);
  const { tls, token } = addresses.find((one) => one.tls !== undefined) ?? addresses[0];
  const { readAuthority } = await import("../trust.ts");
  const [cert, key] = [tls?.cert, tls?.key].map((path) => path && resolve(path));
  const api = addresses.map(({ target }) => target).join();
  const context = { api, ca: tls && readAuthority(tls.ca), cert, key, token };
  using locked = await lockContext(name, env);
  if (findContext(name, env) !== undefined)
    throw new GodwitError(
      "exists",
      `the context ${name} exists already; 'godwit context rm ${name}' removes it`,
    );
  locked.write(context);
  say(`context ${name} added for ${api}`);
  remark(`'godwit context use ${name}' makes it the current one.`);
}

export async function useContext(name: string | undefined): Promise<void> {
  if (name !== undefined) readContext(name, env);
  await setCurrent(name, env);
  say(name === undefined ? "no context is current" : `${name} is now the current context`);
  if (name === undefined) return;
  if (env["GODWIT_CONTEXT"] && env["GODWIT_CONTEXT"] !== name)
    remark(`GODWIT_CONTEXT is set, so commands in this shell still use ${env["GODWIT_CONTEXT"]}.`);
  warnOfVariables();
}

/** Returns what the context held. Undefined means that its file was damaged. */
export async function removeContext(name: string): Promise<Context | undefined> {
  using locked = await lockContext(name, env);
  let context: Context | undefined;
  try {
    context = readContext(name, env);
  } catch (error) {
    if (GodwitError.from(error).code !== "corrupt") throw error;
  }
  await locked.remove();
  say(`context ${name} removed`);
  return context;
}

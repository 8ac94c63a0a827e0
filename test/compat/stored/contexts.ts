/** Stores a user's contexts with one source tree, and describes what another finds in them. */

import { join } from "node:path";
import type { Context } from "../../../services/client/contexts.ts";
import { importFrom } from "../tree.ts";

const api = "192.0.2.1:7443,192.0.2.2:7443";
const ca = "-----BEGIN CERTIFICATE-----\nexample\n-----END CERTIFICATE-----\n";
const client = { issuer: "https://login.example", clientId: "godwit", clientSecret: "example" };
const tokens = { idToken: "an.id.token", refreshToken: "refresh", lifetimeMs: 300_000, receivedAtMs: 1 };

/** There is one for each way to prove who the user is. */
const CONTEXTS: Record<string, Context> = {
  socket: { api: "unix:/run/godwit/api.sock" },
  token: { api, ca, token: "example", user: "token:ci" },
  certificate: { api, ca, cert: "/home/anna/anna.crt", key: "/home/anna/anna.key" },
  login: { api, ca, login: { ...client, ...tokens }, user: "user:anna@example.org" },
  former: { api, ca, isLoggedOut: true },
};

const environmentOf = (folder: string) => ({ HOME: join(folder, "home") });

export async function storeContexts(tree: string, folder: string): Promise<void> {
  type Writer = typeof import("../../../services/client/context-writer.ts");
  const { lockContext, setCurrent } = await importFrom<Writer>(tree, "services/client/context-writer.ts");
  for (const [name, context] of Object.entries(CONTEXTS)) {
    using locked = await lockContext(name, environmentOf(folder));
    locked.write(context);
  }
  await setCurrent("login", environmentOf(folder));
}

/** Returns each context with the variables that a command would use for it. */
export async function contextsOf(tree: string, folder: string): Promise<object> {
  type Reader = typeof import("../../../services/client/contexts.ts");
  const reader = await importFrom<Reader>(tree, "services/client/contexts.ts");
  const env = environmentOf(folder);
  const all = reader.contextNames(env).map((name) => {
    const context = reader.readContext(name, env);
    const variables = context.isLoggedOut ? {} : { ...reader.variablesOf(name, env).env, HOME: undefined };
    return { name, context, variables };
  });
  return { current: reader.chosenContext(env), all };
}

/** `complete`: prints what a shell can offer for the last word, a word a line. */

import type { Command } from "commander";

import type { ApiClient } from "../../client/api-client.ts";
import { contextNames, selectContext } from "../../client/contexts.ts";
import { say } from "../../local/say.ts";
import { expectedAfter, type NameKind } from "./expected.ts";
import { connectApi } from "../../local/connect.ts";

/** The timeout is short because the user is waiting at a prompt. */
const PATIENCE_MS = 2_000;

const names = (items: readonly ({ readonly name: string } | undefined)[]): string[] =>
  items.flatMap((one) => one?.name ?? []);
const secrets = (config: boolean) => async (api: ApiClient) =>
  names((await api.call("listSecrets", { config })).secrets.map(({ secret }) => secret));

const LISTS: Readonly<Record<Exclude<NameKind, "context">, (api: ApiClient) => Promise<string[]>>> = {
  app: async (api) => names((await api.call("listApplications", {})).applications),
  container: async (api) =>
    names((await api.call("listContainers", { node: "" })).containers.map(({ spec }) => spec)),
  node: async (api) => names((await api.call("listNodes", {})).nodes),
  image: async (api) => names((await api.call("listImages", {})).images),
  service: async (api) => names((await api.call("listServices", {})).services),
  job: async (api) => names((await api.call("listJobs", {})).jobs),
  volume: async (api) => names((await api.call("listVolumes", {})).volumes.map(({ volume }) => volume)),
  network: async (api) => names((await api.call("listNetworks", {})).networks.map(({ network }) => network)),
  project: async (api) => names((await api.call("listProjects", {})).projects),
  secret: secrets(false),
  config: secrets(true),
  token: async (api) =>
    (await api.call("listAccess", {})).bindings.flatMap(
      ({ subject }) => /^token:(.*)/.exec(subject)?.[1] ?? [],
    ),
};

async function namesOf(kind: NameKind, address: string | undefined): Promise<string[]> {
  if (kind === "context") return contextNames(process.env);
  const ask = async (): Promise<string[]> => {
    using api = await connectApi(address);
    return await LISTS[kind](api);
  };
  const late = new Promise<string[]>((resolve) => setTimeout(resolve, PATIENCE_MS, []));
  return await Promise.race([ask(), late]);
}

export async function complete(program: Command, words: readonly string[]): Promise<void> {
  const { api, context, expected } = expectedAfter(program, words);
  if (context !== undefined) selectContext(context, process.env);
  const all = typeof expected === "string" ? await namesOf(expected, api) : expected;
  // Bash puts a word into the line without quoting it.
  for (const word of new Set(all))
    if (word.startsWith(words.at(-1) ?? "") && /^[\w./:@-]+$/.test(word)) say(word);
}

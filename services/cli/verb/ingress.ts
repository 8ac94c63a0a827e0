/** `ingress` and `route`: turns the proxy on and off, and lists what it serves. */

import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { authorityWords, LETS_ENCRYPT, MAX_ACME_ROOT_BYTES } from "../../../proto/contract/ingress.ts";
import { type OutputFormat, printFields, printJson, printList } from "../output.ts";
import { readText } from "../../local/read-input.ts";
import { remark, say } from "../../local/say.ts";
import { ingressDocument, ingressFields, ROUTE_COLUMNS, routeRow } from "../shape/route.ts";
import { connectApi } from "../../local/connect.ts";

const START_MS = 120_000;
const POLL_MS = 250;

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface StartFlags extends Options {
  readonly acme?: string | true;
  readonly email?: string;
  readonly acmeRoot?: string;
  readonly internal?: true;
}

export async function startIngress({ acme, email, internal, ...flags }: StartFlags): Promise<void> {
  const acmeRoot = flags.acmeRoot && (await readText(flags.acmeRoot, MAX_ACME_ROOT_BYTES));
  if (acme === "" || acmeRoot === "")
    throw new GodwitError("invalid", `--acme${acme === "" ? "" : "-root"} is empty`);
  const acmeUrl = acme === true ? LETS_ENCRYPT : acme;
  using api = await connectApi(flags.api);
  let info = await api.call("startIngress", { acmeUrl: internal ? "" : acmeUrl, email, acmeRoot });
  const deadlineMs = performance.now() + START_MS;
  while (info.problem !== "" || info.settings === undefined) {
    if (performance.now() > deadlineMs)
      throw new GodwitError("deadline", `after ${START_MS / 1000} s, ${info.problem}`);
    await delay(POLL_MS);
    info = await api.call("inspectIngress", {});
  }
  if (flags.output === "json") printJson(ingressDocument(info));
  else say(`the ingress is on, with certificates from ${authorityWords(info.settings)}`);
  if (!info.backedUp)
    remark("notice: no backup repository answers; once one does, run this again to back up the certificates");
  if (info.entryAddress === "")
    remark(
      "notice: connections to a node's own address end with that node; 'godwit network set --entry' gives the cluster an address that outlives it",
    );
}

export async function stopIngress(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("stopIngress", {});
  say("the ingress is off");
}

export async function showIngress(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectIngress", {});
  if (options.output === "json") printJson(ingressDocument(info));
  else await printFields(ingressFields(info));
}

export async function printRoot(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { internalRoot, problem, settings } = await api.call("inspectIngress", {});
  if (internalRoot !== "") return say(internalRoot);
  throw new GodwitError(
    "refused",
    settings?.acmeUrl
      ? `certificates come from ${settings.acmeUrl}, not from the internal authority`
      : problem,
  );
}

export async function listRoutes(options: Options & { readonly project?: string }): Promise<void> {
  using api = await connectApi(options.api);
  const { routes } = await api.call("listRoutes", { project: options.project ?? "" });
  await printList(options.output, routes, ROUTE_COLUMNS, routeRow);
}

/** Asks every HTTP route of one source tree, in front of the stand-in API. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { importFrom, type Release } from "../tree.ts";
import { spokenFolder } from "./conversation.ts";
import { fullMessage } from "./full-message.ts";
import { protocolOf, SERVICE, startStandInApi } from "./stand-in-api.ts";

interface OpenApi {
  readonly paths: Record<string, { readonly post?: { readonly operationId: string } }>;
}

/** These answers are recorded whole. The others follow from the protocol by the same rules, so their keys are enough. */
const WHOLE = ["InspectContainer", "Logs", "Exec"];

const keysOf = (value: object): object => Object.fromEntries(Object.keys(value).map((key) => [key, true]));

/** Returns the status, the headers and the body of the answer to each request. */
export async function routesOf(tree: string, release: Release): Promise<object> {
  type Routes = typeof import("../../../services/api/http/routes.ts");
  const { answer } = await importFrom<Routes>(tree, "services/api/http/routes.ts");
  const protocol = await protocolOf(join(spokenFolder(release), "proto"));
  await using api = await startStandInApi(protocol);
  const peer = { ticket: "", address: "127.0.0.1", isHttp2: false };
  await using server = createServer((request, response) =>
    answer({ api: api.address, caFile: undefined }, peer, request, response),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = async (call: string, body: unknown, headers: Record<string, string> = {}) => {
    const response = await fetch(`${origin}/${SERVICE}/${call}`, {
      method: "POST",
      headers: { authorization: "Bearer token", "content-type": "application/json", ...headers },
      body: JSON.stringify(body),
    });
    const [type, text] = [response.headers.get("content-type"), await response.text()];
    const json = type === "application/jsonl" ? `[${text.trim().replaceAll("\n", ",")}]` : text;
    const godwitCode = response.headers.get("godwit-code") ?? undefined;
    return { status: response.status, type, godwitCode, body: JSON.parse(json) as { code?: string } };
  };

  const { paths } = (await (await fetch(`${origin}/openapi.json`)).json()) as OpenApi;
  const found: Record<string, object> = {};
  for (const { input, methodKind, name } of protocol.getService(SERVICE)?.methods ?? []) {
    const takesStream = methodKind === "client_streaming" || methodKind === "bidi_streaming";
    const { body, ...head } = await post(name, takesStream ? [fullMessage(input)] : fullMessage(input));
    found[`POST /${SERVICE}/${name}`] = {
      // Generated clients name their functions after this.
      operationId: paths[`/${SERVICE}/${name}`]?.post?.operationId,
      ...head,
      ...(WHOLE.includes(name) ? { body } : { keys: Array.isArray(body) ? body.map(keysOf) : keysOf(body) }),
    };
  }
  found["a stream as lines"] = await post("Logs", {}, { "content-type": "application/jsonl" });
  const failures = {
    "an unknown name": await post("InspectContainer", { nameOrId: "is-unknown" }),
    "a refusal": await post("InspectContainer", { nameOrId: "is-refused" }),
    "a refused stream": await post("Logs", { nameOrId: "is-refused" }),
    "an unknown field": await post("InspectContainer", { noSuchField: 1 }),
    "an unknown call": await post("NoSuchCall", {}),
    "no bearer token": await post("Status", {}, { authorization: "Basic a" }),
    "an invalid request id": await post("Run", {}, { "godwit-request": "a" }),
  };
  for (const [what, { body, ...head }] of Object.entries(failures))
    found[what] = { ...head, code: body.code };
  server.closeAllConnections();
  return found;
}

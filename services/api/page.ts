/** Runs the page's server beside the API. */

import { readFile } from "node:fs/promises";

import type { Logger } from "pino";

import { GodwitError } from "../../proto/contract/error.ts";
import { pageServer } from "../web/server.ts";
import type { ApiConfig } from "./config.ts";
import { listenOn } from "./listen.ts";

type Config = Pick<ApiConfig, "oidc" | "tls" | "webListen" | "webTls">;

/** @param addresses those of this API */
export async function startPage(
  { oidc, tls, webListen, webTls }: Config,
  addresses: readonly string[],
  logger: Logger,
): Promise<Disposable & { readonly address: string }> {
  const api = addresses.find((address) => address.startsWith("unix:"));
  if (api === undefined || webListen === undefined)
    throw new GodwitError(
      "invalid",
      "webListen needs a unix socket in listen, through which the page calls the API",
    );
  const files = webListen.kind === "unix" ? undefined : (webTls ?? tls);
  const pair = files && { cert: await readFile(files.certFile), key: await readFile(files.keyFile) };
  const stack = new DisposableStack();
  const address = await listenOn(
    pageServer({ api, caFile: tls?.caFile, pair, oidc, logger }),
    webListen,
    stack,
  );
  logger.info({ address }, "the page is served");
  return Object.assign(stack, { address });
}

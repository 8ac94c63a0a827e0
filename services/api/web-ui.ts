/** Runs the web UI's server beside the API, in a thread of its own. */

import { readFile } from "node:fs/promises";
import { Worker } from "node:worker_threads";

import type { Logger } from "pino";

import { GodwitError, messageOf } from "../../shared/error.ts";
import type { ApiConfig } from "./config.ts";
import type { FromWebUiThread, WebUiOrder } from "./web-ui-thread.ts";

const AGAIN_MS = 1_000;
/** A thread that outgrows this ends, and the scheduler goes on. */
const LIMITS = { maxOldGenerationSizeMb: 1_024 };

type Config = Pick<ApiConfig, "oidc" | "tls" | "webListen" | "webTls">;

/** @param addresses the addresses of this API */
export async function startWebUi(
  { oidc, tls, webListen, webTls }: Config,
  addresses: readonly string[],
  logger: Logger,
): Promise<AsyncDisposable & { readonly address: string }> {
  const api = addresses.find((address) => address.startsWith("unix:"));
  if (api === undefined || webListen === undefined)
    throw new GodwitError(
      "invalid",
      "webListen needs a unix socket in listen, through which the web UI calls the API",
    );
  const files = webListen.kind === "unix" ? undefined : (webTls ?? tls);
  const pair = files && {
    cert: await readFile(files.certFile, "utf8"),
    key: await readFile(files.keyFile, "utf8"),
  };
  const order: WebUiOrder = { api, caFile: tls?.caFile, pair, oidc, listen: webListen };
  const first = Promise.withResolvers<string>();
  let worker: Worker;
  let again: NodeJS.Timeout | undefined;
  const fail = (reason: string): void => {
    first.reject(new GodwitError("invalid", reason));
    logger.error({ reason }, "the web UI is not served");
  };
  const start = (): void => {
    worker = new Worker(new URL("web-ui-thread.ts", import.meta.url), {
      name: "page",
      workerData: order,
      resourceLimits: LIMITS,
    });
    worker.on("message", (message: FromWebUiThread) => {
      if (message.kind === "listening") {
        logger.info({ address: message.address }, "the web UI is served");
        first.resolve(message.address);
      } else if (message.kind === "failed") fail(message.reason);
      else logger.warn({ reason: message.reason }, "a request for the web UI failed");
    });
    worker.on("error", (error) => fail(messageOf(error)));
    // A fault of the web UI must not take the scheduler with it.
    worker.on("exit", () => (again = setTimeout(start, AGAIN_MS)));
  };
  await using stack = new AsyncDisposableStack();
  start();
  stack.defer(async () => {
    clearTimeout(again);
    await worker.removeAllListeners("exit").terminate();
  });
  const address = await first.promise;
  return Object.assign(stack.move(), { address });
}

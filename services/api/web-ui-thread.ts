/**
 * The thread that serves the web UI. Browsers, their handshakes and unauthenticated requests thus cost the scheduler
 * only the calls that reach the API.
 */

import { parentPort, workerData } from "node:worker_threads";

import { lowerThreadPriority } from "../../shared/daemon/thread-priority.ts";
import { messageOf } from "../../shared/error.ts";
import { type UiOptions, uiServer } from "../web/server.ts";
import type { ListenAddress } from "./config.ts";
import { listenOn } from "./listen.ts";

export interface WebUiOrder extends UiOptions {
  readonly listen: ListenAddress;
}

export type FromWebUiThread =
  | { readonly kind: "listening"; readonly address: string }
  | { readonly kind: "failed" | "warning"; readonly reason: string };

const tell = (message: FromWebUiThread): void => parentPort?.postMessage(message);
const { listen, ...options } = workerData as WebUiOrder;

lowerThreadPriority();
try {
  const server = uiServer(options, (reason) => tell({ kind: "warning", reason }));
  // The server's sockets are closed when the thread is ended.
  tell({ kind: "listening", address: await listenOn(server, listen, new DisposableStack()) });
} catch (error) {
  tell({ kind: "failed", reason: messageOf(error) });
}

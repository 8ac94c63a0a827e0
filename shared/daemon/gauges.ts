/** Serves metrics in the format of Prometheus. Import it only where they are turned on, because it loads slowly. */

import type { Server } from "node:http";

import { collectDefaultMetrics, Gauge, type Registry } from "prom-client";

import { messageOf } from "../error.ts";
import { VERSION } from "./version.ts";
import { http } from "../net/http.ts";

/** Scrapes within this time get the same answer, so that nobody can keep the process busy with them. */
const FRESH_MS = 1_000;

export function gauge(registry: Registry, name: string, help: string, ...labelNames: string[]): Gauge {
  return new Gauge({ name: `godwit_${name}`, help, labelNames, registers: [registry] });
}

/** Returns the function that sets the gauges of one disk. Schedulers and agents have the same ones. */
export function diskGauges(
  registry: Registry,
): (disk: { bytes: number; freeBytes: number; path: string }) => void {
  const size = gauge(registry, "disk_bytes", "Size of a file system with Godwit's data.", "path");
  const free = gauge(registry, "disk_free_bytes", "Free space of a file system with Godwit's data.", "path");
  return ({ bytes, freeBytes, path }) => {
    size.set({ path }, bytes);
    free.set({ path }, freeBytes);
  };
}

/**
 * Adds the metrics of the process, and returns a server that does not listen yet.
 * @param measure sets the gauges; it is called before each answer, when they have been reset
 */
export function metricsServer(registry: Registry, part: string, measure: () => Promise<void> | void): Server {
  const gauges = registry
    .getMetricsAsArray()
    .filter((metric) => metric instanceof Gauge) as unknown as Gauge[];
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: 100 });
  gauge(registry, "build_info", "The version of this process.", "part", "version").set(
    { part, version: VERSION },
    1,
  );
  let last: { readonly text: Promise<string>; untilMs: number } | undefined;
  const scrape = (): Promise<string> => {
    if (last !== undefined && performance.now() < last.untilMs) return last.text;
    const text = (async () => {
      for (const one of gauges) one.reset();
      await measure();
      return await registry.metrics();
    })();
    const mine = (last = { text, untilMs: Infinity });
    return text.finally(() => (mine.untilMs = performance.now() + FRESH_MS));
  };
  const server = http.createServer(
    { requestTimeout: 10_000, headersTimeout: 10_000 },
    (request, response) => {
      if (request.url?.split("?", 1)[0] !== "/metrics")
        return void response.writeHead(404).end("see /metrics\n");
      scrape().then(
        (text) => response.writeHead(200, { "content-type": registry.contentType }).end(text),
        (error: unknown) => response.writeHead(500, { "content-type": "text/plain" }).end(messageOf(error)),
      );
    },
  );
  server.maxConnections = 64;
  return server;
}

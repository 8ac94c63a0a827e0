/** Pulls with the real skopeo from a registry that the test serves on loopback. */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";

import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { runCommand } from "./testing/run-command.ts";

const DOCKER = "application/vnd.docker";
const MANIFEST = `${DOCKER}.distribution.manifest.v2+json`;

const blobs = new Map<string, Buffer>();
const digestOf = (content: Buffer): string => `sha256:${createHash("sha256").update(content).digest("hex")}`;
function store(mediaType: string, given: object) {
  const content = Buffer.isBuffer(given) ? given : Buffer.from(JSON.stringify(given));
  blobs.set(digestOf(content), content);
  return { mediaType, digest: digestOf(content), size: content.length };
}

test("an image that is pulled by tag and digest keeps its health check", async () => {
  const layer = execFileSync("tar", ["-cC", import.meta.dirname, "main.ts"]);
  const config = store(`${DOCKER}.container.image.v1+json`, {
    ...{ os: "linux", architecture: "amd64", rootfs: { type: "layers", diff_ids: [digestOf(layer)] } },
    config: { Cmd: ["serve"], Healthcheck: { Test: ["CMD", "ready"], Retries: 7 } },
  });
  const layers = [store(`${DOCKER}.image.rootfs.diff.tar.gzip`, gzipSync(layer))];
  const { digest } = store(MANIFEST, { schemaVersion: 2, mediaType: MANIFEST, config, layers });
  await using registry = createServer(({ url = "" }, response) => {
    const content = url === "/v2/" ? "{}" : blobs.get(url.split("/").at(-1) ?? "");
    response.writeHead(content === undefined ? 404 : 200, { "content-type": MANIFEST }).end(content);
  });
  await once(registry.listen(0, "127.0.0.1"), "listening");
  await using cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (at, name) => SimulatedAgent.start(at, name),
  );

  const reference = `127.0.0.1:${(registry.address() as AddressInfo).port}/team/web:1.0@${digest}`;
  const pulled = await runCommand(["--api", cluster.unixAddress, "image", "pull", "--insecure", reference], {
    timeoutMs: 60_000,
  });
  expect(pulled).toMatchObject({ code: 0, stderr: "" });
  expect(cluster.scheduler.state().images[reference]?.config?.health).toMatchObject({ retries: 7 });
});

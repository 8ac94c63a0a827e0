import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";

import { expect, test } from "vitest";

import { REDIS_COMMAND, TestCluster, until } from "./cluster.ts";

async function ping(port: number): Promise<string> {
  const socket = connect({ port, host: "127.0.0.1", signal: AbortSignal.timeout(5_000) });
  try {
    socket.write("PING\r\n");
    return String(await Promise.race([once(socket, "data"), once(socket, "end")])).trim();
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? "";
  } finally {
    socket.destroy();
  }
}

test("published ports of a cluster on one machine answer on its localhost, until their container is gone", async () => {
  await using cluster = await TestCluster.start(1, { uplink: true });
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await probe[Symbol.asyncDispose]();

  await cluster.must("run", "--publish", `${port}:6379`, "cache", "redis", "--", ...REDIS_COMMAND);
  await expect.poll(() => ping(port), { timeout: 60_000 }).toBe("+PONG");

  cluster.dev.signal("uplink", "SIGTERM");
  await until("the uplink to be started again", async () =>
    (await cluster.dev.startDead()).includes("uplink"),
  );
  await expect.poll(() => ping(port), { timeout: 60_000 }).toBe("+PONG");

  await cluster.must("rm", "-f", "cache");
  await expect.poll(() => ping(port), { timeout: 60_000 }).toBe("ECONNREFUSED");
});

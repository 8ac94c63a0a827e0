import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect as dial } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { protocolOf, startStandInApi } from "../../test/compat/spoken/stand-in-api.ts";
import { connect } from "./mod.ts";

test.for([
  ["grpc_proxy", 1],
  ["https_proxy", 0],
] as const)("with %s, calls of the API open %i tunnels", async ([variable, count]) => {
  await using api = await startStandInApi(await protocolOf(join(import.meta.dirname, "../../proto")));
  const asked: unknown[] = [];
  const proxy = createServer().on("connect", ({ url }, socket) => {
    asked.push(url);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    pipeline(socket, dial(Number(api.address.split(":")[1]), "127.0.0.1"), socket, () => undefined);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    proxy.close();
    vi.unstubAllEnvs();
  });
  for (const name of ["grpc_proxy", "no_proxy", "no_grpc_proxy"]) vi.stubEnv(name, "");
  vi.stubEnv(variable, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  using godwit = await connect({ address: api.address });
  await godwit.listContainers();
  expect(asked).toEqual(Array.from({ length: count }, () => api.address));
});

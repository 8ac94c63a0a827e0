/** Each request runs in a process of its own, because proxies and authorities are settings of a whole thread. */

import { once } from "node:events";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { mustRun } from "../programs/command.ts";

const PROGRAM = `
  const { fetchOutside } = await import(${JSON.stringify(new URL("outbound.ts", import.meta.url))});
  for (const url of process.argv.slice(1))
    console.log(await fetchOutside(url, {}).then((answer) => answer.text(), (error) => error.message));`;

test("requests trust the system's authorities, and use its proxy for other machines", async () => {
  using stack = new DisposableStack();
  const { path: folder } = stack.use(mkdtempDisposableSync(`${tmpdir()}/godwit-outbound-`));
  await mustRun(`${import.meta.dirname}/../../deploy/certificates.sh`, [folder, "site", "127.0.0.2"]);
  const listen = async (server: Server, host: string): Promise<string> => {
    await once(server.listen(0, host), "listening");
    stack.defer(() => server.close().closeAllConnections());
    return `${host}:${(server.address() as AddressInfo).port}`;
  };
  const pair = { cert: readFileSync(`${folder}/site.crt`), key: readFileSync(`${folder}/site.key`) };
  const site = await listen(
    createTlsServer(pair, (_, answer) => answer.end("site")),
    "127.0.0.2",
  );
  const local = await listen(
    createServer((_, answer) => answer.end("local")),
    "127.0.0.1",
  );
  const asked: unknown[] = [];
  const tunnels = createServer().on("connect", ({ url }, client) => {
    asked.push(url);
    const far = connect(Number(site.split(":")[1]), "127.0.0.2").on("error", () => client.destroy());
    client.on("error", () => far.destroy()).write("HTTP/1.1 200 OK\r\n\r\n");
    client.pipe(far).pipe(client);
  });
  const proxy = await listen(tunnels, "127.0.0.1");
  const ask = async (variables: Record<string, string>): Promise<string> => {
    const environment = { http_proxy: proxy, https_proxy: proxy, no_proxy: "", NO_PROXY: "", ...variables };
    const words = ["--input-type=module", "--eval", PROGRAM, `https://${site}/`, `http://${local}/`];
    return (await mustRun(process.execPath, words, { environment })).stdout;
  };

  const [trusted, untrusted] = await Promise.all([
    ask({ SSL_CERT_FILE: `${folder}/ca.crt` }),
    ask({ no_proxy: "127.0.0.2" }),
  ]);
  expect(trusted).toBe("site\nlocal\n");
  expect(untrusted).toMatch(/^cannot reach 127.0.0.2:\d+: unable to verify the first certificate/);
  expect(asked).toEqual([site]);
});

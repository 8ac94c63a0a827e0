/** Pulls an image from Debian's docker-registry, which runs on loopback. */

import { execFile, spawn } from "node:child_process";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { promisify } from "node:util";

import { expect, test } from "vitest";

import { freePort } from "../support/free-port.ts";
import { REDIS_IMAGE, TestCluster, until } from "../e2e/cluster.ts";

test("an image is pulled from a registry and runs; TLS is required unless the user waives it", async () => {
  await using folder = await mkdtempDisposable(`${tmpdir()}/godwit-registry-`);
  const options = { cwd: folder.path, timeout: 300_000 };
  const run = (program: string, ...args: string[]): Promise<unknown> =>
    promisify(execFile)(program, args, options);
  // Installing the package would start a registry on this machine for good.
  await run("sh", "-c", "apt-get download docker-registry && dpkg-deb -x *.deb .");
  const addr = `127.0.0.1:${await freePort()}`;
  const config = { version: "0.1", storage: { inmemory: {} }, http: { addr } };
  await writeFile(`${folder.path}/config.yml`, JSON.stringify(config));
  using _registry = spawn(`${folder.path}/usr/bin/docker-registry`, ["serve", "config.yml"], {
    ...options,
    stdio: "ignore",
  });
  await until("the registry to answer", () => fetch(`http://${addr}/v2/`));
  const reference = `${addr}/team/cache:1.0`;
  await run(
    "skopeo",
    "copy",
    "--dest-tls-verify=false",
    "--format=v2s2",
    `tarball:${REDIS_IMAGE}`,
    `docker://${reference}`,
  );

  await using cluster = await TestCluster.start(1);
  for (const wrong of [[reference], ["--insecure", `${addr}/team/other`]])
    expect((await cluster.cli(["image", "pull", ...wrong])).stderr).toContain("could not pull");
  await cluster.must("image", "pull", "--insecure", reference);
  await cluster.must("run", "cache", reference, "--", "redis-server");
  expect(await until("redis to answer", () => cluster.sh("cache", "redis-cli ping"))).toBe("PONG\n");
});

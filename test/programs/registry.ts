/** Runs Debian's docker-registry on loopback, and pushes images to it. */

import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, mkdtemp, mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { promisify } from "node:util";

import { REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { freePort } from "../support/free-port.ts";

export interface Registry extends AsyncDisposable {
  /** Its address is "127.0.0.1:PORT". */
  readonly address: string;
  /**
   * Pushes one of the tests' root file systems as an image, and returns its reference.
   * @param config It has the keys of an OCI image's configuration, such as Cmd.
   * @param programs A second layer has these scripts, by their names in /usr/bin.
   */
  push(name: string, root: string, config?: object, programs?: Record<string, string>): Promise<string>;
}

const OCI = "application/vnd.oci.image";

export async function startRegistry(): Promise<Registry> {
  await using undo = new AsyncDisposableStack();
  const { path } = undo.use(await mkdtempDisposable(`${tmpdir()}/godwit-registry-`));
  const run = async (program: string, ...args: string[]): Promise<Buffer> =>
    (await promisify(execFile)(program, args, { cwd: path, timeout: 300_000, encoding: "buffer" })).stdout;
  // Installing the package would start a registry on this machine for good.
  await run("sh", "-c", "apt-get download docker-registry && dpkg-deb -x *.deb .");
  const address = `127.0.0.1:${await freePort()}`;
  const settings = {
    version: "0.1",
    storage: { filesystem: { rootdirectory: `${path}/store` } },
    http: { addr: address },
  };
  await writeFile(`${path}/config.yml`, JSON.stringify(settings));
  undo.use(spawn(`${path}/usr/bin/docker-registry`, ["serve", "config.yml"], { cwd: path, stdio: "ignore" }));
  await until("the registry to answer", () => fetch(`http://${address}/v2/`));

  const push: Registry["push"] = async (name, root, config = {}, programs = {}) => {
    const folder = await mkdtemp(`${path}/image-`);
    const store = async (mediaType: string, content: Buffer) => {
      const hash = createHash("sha256").update(content).digest("hex");
      await writeFile(`${folder}/${hash}`, content);
      return { mediaType, digest: `sha256:${hash}`, size: content.length };
    };
    await mkdir(`${folder}/usr/bin`, { recursive: true });
    for (const [program, text] of Object.entries(programs))
      await writeFile(`${folder}/usr/bin/${program}`, text, { mode: 0o755 });
    const tars = [
      await readFile(`${dirname(REDIS_IMAGE)}/${root}.tar`),
      await run("tar", "-cC", folder, "usr"),
    ];
    const layers = await Promise.all(tars.map((tar) => store(`${OCI}.layer.v1.tar`, tar)));
    const rootfs = { type: "layers", diff_ids: layers.map(({ digest }) => digest) };
    const whole = Buffer.from(JSON.stringify({ os: "linux", architecture: "amd64", config, rootfs }));
    const manifest = { schemaVersion: 2, mediaType: `${OCI}.manifest.v1+json`, layers };
    await writeFile(
      `${folder}/manifest.json`,
      JSON.stringify({ ...manifest, config: await store(`${OCI}.config.v1+json`, whole) }),
    );
    const reference = `${address}/${name}`;
    await run(
      "skopeo",
      "copy",
      "--dest-tls-verify=false",
      "--preserve-digests",
      `dir:${folder}`,
      `docker://${reference}`,
    );
    return reference;
  };
  const owned = undo.move();
  return { address, push, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

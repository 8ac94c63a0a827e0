/** `image pull`: has skopeo fetch an image from a registry, and imports it. */

import { createHash } from "node:crypto";
import { mkdir, mkdtempDisposable, readFile, rename, rm, writeFile } from "node:fs/promises";
import { ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { runLocally } from "../local-command.ts";
import type { OutputFormat } from "../output.ts";
import { isWatched, waitInterruptibly } from "../session.ts";
import { importImage } from "./image.ts";

interface PullOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly name?: string;
  readonly insecure: boolean;
}

/** skopeo takes a tag or a digest, but not both. The digest decides, as it does for Docker. */
const withoutTagIfPinned = (reference: string): string => reference.replace(/:[^:/@]+(?=@)/, "");

/**
 * Turns a folder of skopeo's transport `dir` into an OCI layout. skopeo's own conversion writes the image's
 * configuration anew, and drops the keys that only Docker has, such as Healthcheck.
 */
async function makeLayout(fetched: string, manifest: Buffer, layout: string): Promise<void> {
  const hash = createHash("sha256").update(manifest).digest("hex");
  await rename(`${fetched}/manifest.json`, `${fetched}/${hash}`);
  await rm(`${fetched}/version`);
  await mkdir(`${layout}/blobs`, { recursive: true });
  await rename(fetched, `${layout}/blobs/sha256`);
  const manifests = [{ digest: `sha256:${hash}`, size: manifest.length }];
  await writeFile(`${layout}/index.json`, JSON.stringify({ schemaVersion: 2, manifests }));
  await writeFile(`${layout}/oci-layout`, JSON.stringify({ imageLayoutVersion: "1.0.0" }));
}

export async function pullImage(reference: string, options: PullOptions): Promise<void> {
  // Images can be too large for /tmp, which is often in memory.
  await using work = await mkdtempDisposable(`${process.env["TMPDIR"] ?? "/var/tmp"}/godwit-pull-`);
  const [fetched, layout] = [`${work.path}/fetched`, `${work.path}/layout`];
  const skopeo = [
    ...[
      "skopeo",
      "--override-os=linux",
      "--override-arch=amd64",
      "copy",
      "--remove-signatures",
      "--retry-times=2",
    ],
    ...(options.insecure ? ["--src-tls-verify=false"] : []),
    ...(isWatched() ? [] : ["--quiet"]),
  ];
  await waitInterruptibly(
    () => "nothing was imported",
    async (signal) => {
      const copy = async (from: string, to: string, failure: string): Promise<void> => {
        const code = await runLocally([...skopeo, from, to], { env: process.env, signal, stdout: 2 });
        if (code !== 0) throw new ExitWith(EXIT.failed, failure);
      };
      await copy(
        `docker://${withoutTagIfPinned(reference)}`,
        `dir:${fetched}`,
        `could not pull ${reference}; a private registry needs 'skopeo login' first`,
      );
      const manifest = await readFile(`${fetched}/manifest.json`);
      // Images with Docker's first schema have no file with their configuration, so skopeo has to make one.
      if ((JSON.parse(manifest.toString()) as { schemaVersion: number }).schemaVersion === 1)
        await copy(
          `dir:${fetched}`,
          `oci:${layout}`,
          `could not convert ${reference} from Docker's schema 1`,
        );
      else await makeLayout(fetched, manifest, layout);
    },
  );
  const name = options.name ?? reference.toLowerCase();
  await importImage(name, layout, { ...options, format: "oci", config: ImageConfig.create() });
}

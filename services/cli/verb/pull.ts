/** `image pull`: has skopeo fetch an image from a registry, and imports it. */

import { mkdtempDisposable } from "node:fs/promises";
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

export async function pullImage(reference: string, options: PullOptions): Promise<void> {
  // Images can be too large for /tmp, which is often in memory.
  await using layout = await mkdtempDisposable(`${process.env["TMPDIR"] ?? "/var/tmp"}/godwit-pull-`);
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
    ...[`docker://${reference}`, `oci:${layout.path}`],
  ];
  await waitInterruptibly(
    () => "nothing was imported",
    async (signal) => {
      const code = await runLocally(skopeo, { env: process.env, signal, stdout: 2 });
      if (code !== 0)
        throw new ExitWith(
          EXIT.failed,
          `could not pull ${reference}; a private registry needs 'skopeo login' first`,
        );
    },
  );
  const name = options.name ?? reference.toLowerCase();
  await importImage(name, layout.path, { ...options, format: "oci", config: ImageConfig.create() });
}

/** Gives virtual machines an image that is unpacked already. Their agents would need an hour for a whole server. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { TestCluster } from "../e2e/cluster.ts";
import { importImages } from "../programs/program.ts";
import type { VirtualMachine } from "./machine.ts";

const COPY_MS = 1_800_000;
const TAR = "tar --numeric-owner --acls --xattrs --xattrs-include='*'";

/** Lets a host on this machine unpack the image, and copies its layers. The machines' cluster must import it, too. */
export async function unpackOn(
  machines: readonly Pick<VirtualMachine, "argv">[],
  image: string,
): Promise<void> {
  await using local = await TestCluster.start(1);
  await importImages(local, image);
  await local.must("run", "unpacks", image, "--", "sleep", "infinity");
  const copy = `${TAR} -cC ${local.dev.node("n1").dataDir}/images/layers . | "$@"`;
  await Promise.all(
    machines.map((machine) => {
      const ssh = machine.argv(`${TAR} -xpC /var/lib/godwit/data/images/layers`);
      return promisify(execFile)("bash", ["-o", "pipefail", "-c", copy, "-", ...ssh], { timeout: COPY_MS });
    }),
  );
}

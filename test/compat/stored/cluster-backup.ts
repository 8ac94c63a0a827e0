/** Takes a backup of a stored cluster with a release's own code, on a control machine that is made up for it. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findProgram } from "../../../shared/programs/installed.ts";
import { importFrom, type Tree } from "../tree.ts";

const OWN = { name: "m1", address: "127.0.46.1", keyHash: "" };

/** @param to Folder that receives cluster.age and cluster.key. */
export async function backUpCluster(tree: Tree, store: string, sealKey: string, to: string): Promise<void> {
  await using machine = await mkdtempDisposable(join(tmpdir(), "godwit-compat-"));
  await tree.patch(
    "services/machine/files.ts",
    /(?<== ")(?=\/etc\/godwit|\/var\/lib\/godwit)/g,
    machine.path,
  );
  type Files = typeof import("../../../services/machine/files.ts");
  type Role = typeof import("../../../services/machine/control/role.ts");
  type Config = typeof import("../../../services/machine/control/config.ts");
  type Authority = typeof import("../../../services/api/membership/authority.ts");
  type Archive = typeof import("../../../services/machine/recovery/archive.ts");
  const files = await importFrom<Files>(tree.folder, "services/machine/files.ts");
  if (!files.FILES.control.startsWith(machine.path))
    throw new Error("the release would write to /etc/godwit");
  const { CONTROL_PAIRS, newPlane, signOwn } = await importFrom<Role>(
    tree.folder,
    "services/machine/control/role.ts",
  );
  const { natsConfig } = await importFrom<Config>(tree.folder, "services/machine/control/config.ts");
  const { newKey, selfSigned } = await importFrom<Authority>(
    tree.folder,
    "services/api/membership/authority.ts",
  );
  const { writeBackup } = await importFrom<Archive>(tree.folder, "services/machine/recovery/archive.ts");

  const plane = newPlane([OWN], { api: { sealKey }, apiNames: ["api.example"] });
  const role = { own: OWN, plane, isApplied: true };
  files.store(files.FILES.control, role);
  const authority = files.pairOf("ca");
  files.store(authority.keyFile, newKey());
  files.store(authority.certFile, await selfSigned(authority.keyFile, "Godwit authority"));
  for (const pair of CONTROL_PAIRS) {
    files.store(files.pairOf(pair).keyFile, newKey());
    files.store(files.pairOf(pair).certFile, await signOwn(pair, role));
  }
  files.store(files.FILES.nats, natsConfig(OWN, plane));
  await cp(store, join(files.NATS_DIR, plane.generation), { recursive: true, preserveTimestamps: true });

  const nats = spawn(findProgram("nats-server"), ["--config", files.FILES.nats], { stdio: "ignore" });
  const ended = once(nats, "exit");
  try {
    await writeBackup(join(to, "cluster.age"), join(to, "cluster.key"));
  } finally {
    nats.kill("SIGKILL");
    await ended;
  }
}

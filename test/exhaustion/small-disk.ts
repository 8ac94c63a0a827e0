/** Gives a host of a test cluster a small disk of its own, which a test can fill to the last block. */

import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { dirname } from "node:path";

import { OWN_GROUP } from "../../services/dev/namespaces.ts";
import { type TestCluster, until } from "../e2e/cluster.ts";
import { signal } from "../faults/faults.ts";

const SIZE = "2G";

export class SmallDisk {
  readonly #folder: string;

  private constructor(folder: string) {
    this.#folder = folder;
  }

  /** Moves the state and data folders of a host without containers to a new ext4. It goes with the cluster. */
  static async giveTo({ dev }: TestCluster, name: string): Promise<SmallDisk> {
    const node = dev.node(name);
    const folder = dirname(node.dataDir);
    const [image, agent] = [`${folder}.img`, await node.agentPid()];
    await dev.killShim(name);
    // The fence would go on with the old folders. The agent keeps the host's namespaces for now.
    process.kill(agent, "SIGSTOP");
    const freezer = node.cgroupDirs.find((one) => one.includes("/freezer/"));
    const pids = readFileSync(`${freezer ?? `${node.cgroupDirs[0]}/${OWN_GROUP}`}/cgroup.procs`, "utf8");
    for (const pid of pids.split("\n").map(Number)) if (pid > 0 && pid !== agent) signal(pid, "SIGKILL");
    execFileSync("mkfs.ext4", ["-q", "-m", "0", "-d", folder, image, SIZE]);
    // The test needs the same view as the host, which has a mount namespace of its own.
    execFileSync("mount", ["-o", "loop", image, folder]);
    execFileSync("nsenter", [`--mount=/proc/${agent}/ns/mnt`, "mount", "-o", "loop", image, folder]);
    await dev.startShim(name);
    process.kill(agent, "SIGKILL");
    await until("a new agent", async () => (await node.agentPid()) !== agent);
    return new SmallDisk(folder);
  }

  /** Takes all free blocks until the result is disposed of. */
  fill(): Disposable {
    const filler = `${this.#folder}/filler`;
    const { bavail, bsize } = statfsSync(this.#folder);
    try {
      execFileSync("fallocate", ["--length", String(bavail * bsize + 1), filler], { stdio: "ignore" });
    } catch {
      // It has allocated what there was.
    }
    try {
      for (;;) appendFileSync(filler, Buffer.alloc(bsize));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    }
    return { [Symbol.dispose]: () => rmSync(filler, { force: true }) };
  }
}

/** Starts a whole Debian server from the image "guest", and clients of its services in the container "clients". */

import { type TestCluster, until } from "../e2e/cluster.ts";
import { workload } from "./workload.ts";

export async function bootServer(
  cluster: TestCluster,
  name: string,
  flags: readonly string[] = [],
): Promise<void> {
  await cluster.must("run", "--node", "n1", "--memory", "2g", "--system", ...flags, name, "guest");
  await until("systemd to boot", () => cluster.sh(name, "systemctl is-system-running --wait"));
}

/** Opens the server's services to them first. */
export async function startClients(cluster: TestCluster, server: string, node: string): Promise<void> {
  await cluster.must("run", "--node", node, "--init", "clients", "guest", "--", "sleep", "infinity");
  const key = await cluster.sh("clients", "ssh-keygen -q -t ed25519 -N '' -f /key; cat /key.pub");
  await cluster.must("exec", server, "--", "bash", "-c", workload("guest-server.sh"), "-", key);
  const { address } = await cluster.container(server);
  const detached = ["sh", "-c", 'setsid -f bash -c "$@" </dev/null >/errors 2>&1', "-"];
  await cluster.must("exec", "clients", "--", ...detached, workload("guest-clients.sh"), "-", address);
}

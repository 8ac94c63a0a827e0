/** Runs workload/peer.py in containers and outside the cluster, and tells it whom to speak to. */

import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";

import { mustRun } from "../../shared/programs/command.ts";
import type { ClusterUser } from "./cluster-user.ts";
import { type TestCluster, until } from "./cluster.ts";

export const PEER = ["python3", "-S", "-c", readFileSync(`${import.meta.dirname}/workload/peer.py`, "utf8")];
/** A call that should work gets much time. One that should be dropped is given up soon, so that tests stay short. */
const [PATIENT_SECONDS, HASTY_SECONDS] = [20, 0.7];

export class Peer {
  readonly ask: (line: string) => Promise<string>;

  constructor(ask: (line: string) => Promise<string>) {
    this.ask = async (line) => (await ask(line)).trim();
  }

  /** Returns the name of who answers, and the address that it sees. */
  call(host: string, port = 7000, protocol = "tcp"): Promise<string> {
    return this.ask(`once ${protocol} ${host} ${port} ${PATIENT_SECONDS}`);
  }

  /** Like `call`, for what is expected to give "no". */
  knock(host: string, port = 7000, protocol = "tcp", source = ""): Promise<string> {
    return this.ask(`once ${protocol} ${host} ${port} ${HASTY_SECONDS} ${source}`);
  }

  /** Like `call`, but the connection stays open. */
  open(key: string, host: string, port = 7000, protocol = "tcp"): Promise<string> {
    return this.ask(`keep ${key} ${protocol} ${host} ${port} ${PATIENT_SECONDS}`);
  }

  again(key: string): Promise<string> {
    return this.ask(`keep ${key}`);
  }

  /** Fetches some megabytes from another peer, and resolves when all have come unchanged. */
  async download(host: string, megabytes: number): Promise<void> {
    await this.ask(`download ${host} ${megabytes}`);
    await this.downloaded(megabytes);
  }

  async downloaded(megabytes: number): Promise<void> {
    await until(`${megabytes} MB to arrive`, async () => Number(await this.ask("downloaded")) >= megabytes);
  }
}

/** Resolves when the peer in this container listens. */
export async function peerIn(cluster: ClusterUser, name: string): Promise<Peer> {
  const peer = new Peer((line) => cluster.sh(name, `echo ${line} | nc 127.0.0.1 7000`));
  await until(`${name} to listen`, () => peer.ask("heard").then(() => true), 300_000);
  return peer;
}

/** The cluster must have the image "python". */
export async function runPeer(
  cluster: ClusterUser,
  name: string,
  node: string,
  ...flags: string[]
): Promise<Peer> {
  await cluster.must("run", "--node", node, "--init", ...flags, name, "python", "--", ...PEER);
  return await peerIn(cluster, name);
}

const TELL = `import socket, sys
link = socket.create_connection(("127.0.0.1", 7000))
link.send(sys.argv[1].encode() + b"\\n")
print(link.recv(9999).decode())`;

/** A machine on the hosts' network that does not belong to the cluster. It goes when the cluster does. */
export class Outside extends Peer {
  static readonly ADDRESS = "10.77.0.250";
  readonly namespace: string;

  private constructor(namespace: string) {
    super(
      async (line) =>
        (await mustRun("ip", ["netns", "exec", namespace, "python3", "-S", "-c", TELL, line])).stdout,
    );
    this.namespace = namespace;
  }

  static async start(cluster: TestCluster): Promise<Outside> {
    const prefix = cluster.dev.node("n1").netns.replace(/n1$/, "");
    const outside = new Outside(`${prefix}out`);
    const batch = (namespace: string, ...lines: string[]) =>
      mustRun("ip", ["-n", namespace, "-batch", "-"], { input: lines.join("\n") });
    await mustRun("ip", ["netns", "add", outside.namespace]);
    await batch(
      `${prefix}ctl`,
      `link add to-out type veth peer name eth0 netns ${outside.namespace}`,
      "link set to-out mtu 9000 master underlay up",
    );
    await batch(
      outside.namespace,
      "link set lo up",
      `addr add ${Outside.ADDRESS}/24 dev eth0`,
      "link set eth0 up",
    );
    await outside.listen();
    return outside;
  }

  /** Starts a peer in another namespace of the cluster, such as a host's. */
  static async in(namespace: string): Promise<Outside> {
    const outside = new Outside(namespace);
    await outside.listen();
    return outside;
  }

  private async listen(): Promise<void> {
    spawn("ip", ["netns", "exec", this.namespace, ...PEER, "outside"], { stdio: "ignore" }).unref();
    await until("the peer outside to listen", () => this.ask("heard").then(() => true));
  }
}

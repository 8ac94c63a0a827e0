/** Installs Godwit on virtual machines from the files in deploy/, as docs/install-by-hand.md tells operators to do it. */

import { execFile, execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

import { API_SOCKET } from "../../services/client/address.ts";
import type { VirtualMachine } from "./machine.ts";
import { PORTS } from "../../proto/contract/ports.ts";

const repo = fileURLToPath(new URL("../..", import.meta.url));

/**
 * Installs NATS, the scheduler and the API on the first machine, and an agent on each machine, whose node has
 * the machine's name.
 */
export async function install(machines: readonly VirtualMachine[], runDir: string): Promise<void> {
  const [control] = machines;
  if (control === undefined) throw new Error("no machine to install on");
  const tls = `${runDir}/tls`;
  const passwords = new Map<string, string>();
  for (const user of ["scheduler", ...machines.map(({ name }) => `agent-${name}`)])
    passwords.set(user, randomBytes(18).toString("base64url"));
  for (const args of [
    ["--operator", tls, "operator"],
    ...["nats", "api"].map((name) => ["--host", tls, name, control.address]),
    ...machines.map((machine) => ["--host", tls, machine.name, machine.address]),
  ]) {
    await promisify(execFile)(`${repo}deploy/certificates.sh`, args);
  }
  // The machines' slow clocks have fallen behind, and the certificates would not be valid yet.
  await Promise.all(machines.map((machine) => machine.sh(`date -s @${Math.ceil(Date.now() / 1000)}`)));
  await installControl(control, machines, tls, passwords);
  await Promise.all(
    machines.map((machine) =>
      installAgent(machine, control.address, tls, passwords.get(`agent-${machine.name}`) ?? ""),
    ),
  );
}

async function installControl(
  machine: VirtualMachine,
  machines: readonly VirtualMachine[],
  tls: string,
  passwords: ReadonlyMap<string, string>,
): Promise<void> {
  await machine.sh("useradd --system --home-dir /nonexistent --shell /usr/sbin/nologin nats");
  await machine.writeFile("/etc/godwit/nats.conf", natsConfig(machine.address));
  const nodes = machines.map(({ name }) => name);
  await machine.writeFile("/etc/godwit/nats-users.conf", natsUsers(nodes, passwords));
  await copyTls(machine, tls, "nats");
  await machine.sh(
    "chmod 755 /etc/godwit /etc/godwit/tls; chown nats:nats /etc/godwit/nats.conf /etc/godwit/nats-users.conf /etc/godwit/tls/nats.key",
  );
  await copyTls(machine, tls, "api");
  const credentials = "/run/credentials/godwit-api.service";
  const files = {
    certFile: "/etc/godwit/tls/api.crt",
    keyFile: `${credentials}/api.key`,
    caFile: "/etc/godwit/tls/ca.crt",
  };
  await machine.writeFile("/etc/godwit/api-nats-password", passwords.get("scheduler") ?? "");
  await machine.writeFile(
    "/etc/godwit/api.json",
    JSON.stringify({
      schedulerId: "s1",
      // An agent on an emulated processor takes a minute to start.
      leaseMs: 240_000,
      natsUrl: `tls://${machine.address}:${PORTS.nats}`,
      natsUser: "scheduler",
      natsPasswordFile: `${credentials}/nats-password`,
      natsTls: files,
      dataDir: "/var/lib/godwit-api",
      listen: [`unix:${API_SOCKET}`, `${machine.address}:${PORTS.api}`],
      tls: files,
    }),
  );
  await enable(machine, ["nats-server", "godwit-api"]);
}

async function installAgent(
  machine: VirtualMachine,
  nats: string,
  tls: string,
  password: string,
): Promise<void> {
  await copyTls(machine, tls, machine.name);
  await machine.writeFile("/etc/godwit/nats-password", password);
  await machine.writeFile(
    "/etc/godwit/agent.json",
    JSON.stringify({
      node: machine.name,
      stateDir: "/var/lib/godwit/state",
      dataDir: "/var/lib/godwit/data",
      natsUrl: `tls://${nats}:${PORTS.nats}`,
      natsUser: `agent-${machine.name}`,
      natsPasswordFile: "/etc/godwit/nats-password",
      natsTls: {
        certFile: `/etc/godwit/tls/${machine.name}.crt`,
        keyFile: `/etc/godwit/tls/${machine.name}.key`,
        caFile: "/etc/godwit/tls/ca.crt",
      },
      underlayAddress: machine.address,
    }),
  );
  await setDiskSpeed(machine, FAST_DISK);
  await enable(machine, ["godwit-containers", "godwit-agent"]);
}

/** Bytes a second that no emulated disk reaches. */
export const FAST_DISK = 10e9;

/** Lets the kernel's io.cost controller share this many bytes a second of reads between cgroups, by their weights. */
export async function setDiskSpeed(machine: VirtualMachine, readRate: number): Promise<void> {
  const iops = ["rseq", "rrand", "wseq", "wrand"].map((kind) => `${kind}iops=1000000`).join(" ");
  await machine.sh(`set -e; disk=$(cat /sys/block/vda/dev); cd /sys/fs/cgroup
    echo "$disk ctrl=user model=linear rbps=${readRate} wbps=${FAST_DISK} ${iops}" >io.cost.model
    echo "$disk enable=1 ctrl=user min=100 max=100" >io.cost.qos`);
}

async function enable(machine: VirtualMachine, units: readonly string[]): Promise<void> {
  const files = units.map((unit) => `/opt/godwit/app/deploy/systemd/${unit}.service`).join(" ");
  await machine.sh(`cp ${files} /etc/systemd/system/ && systemctl daemon-reload`);
  await machine.sh(
    `systemctl enable --quiet --now ${units.join(" ")} || { journalctl --no-pager -n 20 -o cat -u '${units.join("' -u '")}' >&2; false; }`,
  );
}

async function copyTls(machine: VirtualMachine, tls: string, name: string): Promise<void> {
  for (const [file, mode] of [
    ["ca.crt", "644"],
    [`${name}.crt`, "644"],
    [`${name}.key`, "600"],
  ] as const) {
    await machine.writeFile(`/etc/godwit/tls/${file}`, readFileSync(`${tls}/${file}`, "utf8"), mode);
  }
}

/** Returns deploy/nats/cluster.conf for a single server with this address. */
function natsConfig(address: string): string {
  const template = readFileSync(`${repo}deploy/nats/cluster.conf`, "utf8");
  const routes = /^cluster \{[\s\S]*?^\}\n/m;
  if (!routes.test(template) || !template.includes("10.0.0.1"))
    throw new Error("deploy/nats/cluster.conf names no other servers, or not 10.0.0.1");
  return template.replace(routes, "").replaceAll("10.0.0.1", address);
}

/** Returns the output of deploy/nats/users.ts for these nodes, with these passwords. */
function natsUsers(nodes: readonly string[], passwords: ReadonlyMap<string, string>): string {
  const text = execFileSync(process.execPath, [`${repo}deploy/nats/users.ts`, ...nodes], {
    encoding: "utf8",
  });
  return text.replace(
    /("user": "([^"]+)",\s*"password": )"[^"]*"/g,
    (_, before: string, user: string) => `${before}"${passwords.get(user) ?? ""}"`,
  );
}

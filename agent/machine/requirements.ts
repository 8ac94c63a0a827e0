/** Checks what an agent cannot work without, for `godwit doctor`. */

import { readFileSync, existsSync } from "node:fs";
import { release } from "node:os";

import { failed, ok, type Surroundings, type Verdict, warning } from "../../proto/contract/verdict.ts";
import { interfaceWith } from "../../shared/net/own-address.ts";
import { runCommand } from "../../shared/programs/command.ts";
import { findProgram } from "../../shared/programs/installed.ts";
import { criuVersion } from "../criu/criu.ts";
import { checkpointFault } from "../migration/self-test/fitness.ts";
import { parseCgroupMounts } from "../runtime/container/cgroup-layout.ts";
import { Runc } from "../runtime/container/runc.ts";
import { findPathMtu, pinging } from "../runtime/network/path-mtu.ts";
import { hasWireGuard } from "../runtime/network/wireguard.ts";

/** Returns why this machine cannot encrypt its tunnel; undefined if it can. */
export const encryptionFault = async (): Promise<string | undefined> =>
  (await hasWireGuard())
    ? undefined
    : "install wireguard-tools, and wireguard-go if the kernel has no WireGuard";

/** Tests the kernel features in a temporary network namespace. */
export async function kernel(): Promise<Verdict> {
  const [major = 0, minor = 0] = release().split(".").map(Number);
  if (major * 100 + minor < 516) return failed(`Linux ${release()}`, "install Linux 5.16 or later");
  const parts = {
    veth: "ip link add type veth",
    bridge: "ip link add type bridge",
    vxlan: "ip link add type vxlan id 1 dstport 1",
    macvlan: "ip link add name base type veth && ip link add link base type macvlan",
    nftables:
      "nft 'add table ip t; add chain ip t c { type nat hook postrouting priority 0; }; add rule ip t c masquerade'",
    overlay: "grep -qw overlay /proc/filesystems || modprobe overlay",
  };
  const missing: string[] = [];
  for (const [name, script] of Object.entries(parts))
    if ((await runCommand("unshare", ["--net", "sh", "-c", script])).code !== 0) missing.push(name);
  return missing.length === 0
    ? ok(`Linux ${release()}`)
    : failed(
        `Linux ${release()} lacks ${missing.join(", ")}`,
        "boot Debian's own kernel (linux-image-amd64)",
      );
}

export function cgroups(): Verdict {
  const { mode } = parseCgroupMounts(
    readFileSync("/proc/self/mountinfo", "utf8"),
    readFileSync("/proc/self/cgroup", "utf8"),
  );
  const controllers =
    mode === "v2" ? readFileSync("/sys/fs/cgroup/cgroup.controllers", "utf8").split(/\s/) : [];
  const missing = ["cpu", "memory", "pids"].filter(
    (name) => !controllers.includes(name) && !existsSync(`/sys/fs/cgroup/${name}`),
  );
  return missing.length === 0
    ? ok(mode)
    : failed(
        `${mode}, without ${missing.join(", ")}`,
        "take cgroup_disable off the kernel's command line, and reboot",
      );
}

export async function criu(): Promise<Verdict> {
  const path = findProgram("criu");
  const version = await criuVersion(path);
  const fault = await checkpointFault(path, version);
  return fault === ""
    ? ok(version)
    : failed(fault, "boot Debian's own kernel, or upgrade Godwit, which brings CRIU");
}

export const runcVersion = (): Promise<string> => new Runc(findProgram("runc"), "/nonexistent").version();

export async function mtu({ address, controlAddress }: Surroundings): Promise<Verdict | undefined> {
  if (address === undefined) return undefined;
  const name = interfaceWith(address);
  if (name === undefined)
    return failed(`no interface has the address ${address}`, "give one of this machine's with --address");
  const own = Number(readFileSync(`/sys/class/net/${name}/mtu`, "utf8"));
  if (controlAddress === undefined || controlAddress === address) return ok(`${own} on ${name}`);
  const path = await findPathMtu(pinging(address, controlAddress), own, 1_500);
  if (path === undefined)
    return warning(
      `${controlAddress} answers no ping`,
      "let pings pass between hosts, so that a smaller MTU is found",
    );
  return path === own
    ? ok(`${own} on ${name} and to ${controlAddress}`)
    : warning(
        `${own} on ${name}, but ${path} to ${controlAddress}`,
        `moves may stall: set the MTU of ${name} to ${path}, or mend the path`,
      );
}

/** Reads whether a host's own configuration turns forwarding on. */

import { globSync } from "node:fs";
import { basename } from "node:path";

import { readText } from "../../../../shared/linux/proc.ts";
import type { Family } from "./passages.ts";

/** A file hides those of the same name in later folders; see sysctl.d(5). */
const SYSCTL_FOLDERS = ["/etc", "/run", "/usr/local/lib", "/usr/lib"];
const ASSIGNMENT = {
  ip: /^\s*-?net[./]ipv4[./](?:ip_forward|conf[./]all[./]forwarding)\s*=\s*(\d+)/gm,
  ip6: /^\s*-?net[./]ipv6[./]conf[./]all[./]forwarding\s*=\s*(\d+)/gm,
};
/** The files of systemd-networkd, ifupdown, wg-quick and ufw, and rc.local. */
const OTHER_FILES = [
  "/etc/systemd/networkd.conf",
  "/{etc,run}/systemd/network/*.network",
  "/etc/network/interfaces",
  "/etc/network/interfaces.d/*",
  "/etc/wireguard/*.conf",
  "/etc/ufw/sysctl.conf",
  "/etc/rc.local",
];
const TURNS_ON = {
  ip: /^[^#;\n]*(IP(v4)?Forward(ing)?\s*=\s*(yes|true|on|1|ipv4)|ip_forward\s*=\s*1|echo 1 *> *\S*ip_forward)/m,
  ip6: /^[^#;\n]*(IP(v6)?Forward(ing)?\s*=\s*(yes|true|on|1|ipv6)|ipv6.conf.all.forwarding\s*=\s*1|echo 1 *> *\S*ipv6\S*forwarding)/m,
};

/** @param root the folder that stands for "/" */
export function isForwardingConfigured(family: Family, root = ""): boolean {
  const found = SYSCTL_FOLDERS.toReversed().flatMap((folder) => globSync(`${root}${folder}/sysctl.d/*.conf`));
  const byName = new Map(found.map((path) => [basename(path), path]));
  const files = [
    ...[...byName.keys()].sort().flatMap((name) => byName.get(name) ?? []),
    `${root}/etc/sysctl.conf`,
  ];
  const [, last = "0"] =
    files.flatMap((file) => [...readText(file).matchAll(ASSIGNMENT[family])]).at(-1) ?? [];
  return (
    last !== "0" ||
    globSync(OTHER_FILES.map((pattern) => root + pattern)).some((file) =>
      TURNS_ON[family].test(readText(file)),
    )
  );
}

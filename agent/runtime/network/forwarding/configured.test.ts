import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import { expect, test } from "vitest";

import { isForwardingConfigured } from "./configured.ts";

const [ON, OFF] = ["net.ipv4.ip_forward = 1", "net.ipv4.ip_forward=0"];

test.each<[Record<string, string>, string[]]>([
  [{ "etc/sysctl.conf": `#${ON}`, "etc/ufw/sysctl.conf": "#net/ipv4/ip_forward=1" }, []],
  [{ "etc/sysctl.d/a.conf": ON }, ["ip"]],
  [{ "etc/sysctl.d/a.conf": ON, "usr/lib/sysctl.d/b.conf": OFF }, []],
  [{ "etc/sysctl.d/a.conf": "", "usr/lib/sysctl.d/a.conf": ON }, []],
  [{ "etc/sysctl.conf": "net/ipv6/conf/all/forwarding=1" }, ["ip6"]],
  [{ "etc/systemd/network/lan.network": "[Network]\nIPForward=yes" }, ["ip", "ip6"]],
  [{ "etc/wireguard/wg0.conf": "PostUp = sysctl -w net.ipv4.ip_forward=1" }, ["ip"]],
])("%j turns on forwarding for %j", (files, families) => {
  using root = mkdtempDisposableSync(join(tmpdir(), "godwit-forwarding-"));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root.path, path)), { recursive: true });
    writeFileSync(join(root.path, path), `${text}\n`);
  }
  expect((["ip", "ip6"] as const).filter((one) => isForwardingConfigured(one, root.path))).toEqual(families);
});

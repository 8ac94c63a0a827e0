import { expect, test } from "vitest";

import { mustRun } from "../../../shared/programs/command.ts";
import { attachmentOf, hasHostInterface, prepareAttachment, removeAttachment } from "./attachment.ts";

test("every user of a container may listen on low ports and ping", async () => {
  const attachment = attachmentOf(`${process.pid}`.padStart(16, "0"));
  try {
    await prepareAttachment(attachment, { address: "10.80.0.2/16", mac: "02:00:00:00:00:02", mtu: 1400 });
    const inside = async (...command: string[]): Promise<string> =>
      (await mustRun("ip", ["netns", "exec", attachment.namespace, ...command])).stdout.trim();
    expect(await inside("sysctl", "-n", "net.ipv4.ip_unprivileged_port_start")).toBe("0");
    expect(await inside("sysctl", "-n", "net.ipv4.ping_group_range")).toBe("0\t2147483647");
  } finally {
    await removeAttachment(attachment);
  }
});

test("the host's end of a link is up, answers nobody, and goes with the namespace", async () => {
  const attachment = attachmentOf(`${process.pid}`.padEnd(16, "a"));
  try {
    await prepareAttachment(attachment, { address: "10.80.0.2/16", mac: "02:00:00:00:00:02", mtu: 1400 });
    const { stdout } = await mustRun("ip", ["-details", "link", "show", attachment.hostInterface]);
    expect(stdout).toMatch(/NOARP,UP,LOWER_UP> mtu 1400 /);
    expect(stdout).not.toMatch(/addrgenmode (?!none)/);
  } finally {
    await removeAttachment(attachment);
  }
  expect(hasHostInterface(attachment)).toBe(false);
});

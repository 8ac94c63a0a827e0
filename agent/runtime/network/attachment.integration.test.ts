import { expect, test } from "vitest";

import { mustRun } from "../../../shared/programs/command.ts";
import { attachmentOf, prepareAttachment, removeAttachment } from "./attachment.ts";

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

/** A script that runs `convert` and `apply` must go on updating the service that it made with a release. */

import { deepStrictEqual, match, strictEqual } from "node:assert/strict";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Command } from "./stored-data.ts";

const compose = (day: string): string => `
services:
  db:
    image: redis
    command: [sh, -c, "echo begun; echo $$DAY >>/data/days; exec sleep 1000000"]
    environment: { DAY: ${day} }
    stop_grace_period: 1s
    volumes: ["days:/data"]
volumes: { days: {} }
`;

export async function deploy(godwit: Command, scratch: string, day = "monday"): Promise<string> {
  const [from, to] = [join(scratch, "shop/compose.yaml"), join(scratch, "converted.yaml")];
  await mkdir(join(scratch, "shop"), { recursive: true });
  await writeFile(from, compose(day));
  await writeFile(to, await godwit("convert", from));
  return await godwit("apply", to);
}

export async function checkDeploy(godwit: Command, scratch: string): Promise<void> {
  const names = async (...list: string[]): Promise<string[]> =>
    (JSON.parse(await godwit(...list, "-o", "json")) as { name: string }[]).map(({ name }) => name);
  const services = await names("service", "ls");
  // An application of 0.3 gets one setting, without a new revision.
  match(
    await deploy(godwit, scratch),
    /nothing to change|in place\n +\+ likeCompose: true\n.* at revision 1:/,
  );
  await deploy(godwit, scratch, "tuesday");
  deepStrictEqual(await names("service", "ls"), services);
  const replica = (await names("ps")).find((name) => name.startsWith("db-")) ?? "";
  strictEqual(await godwit("exec", replica, "--", "cat", "/data/days"), "monday\ntuesday\n");
}

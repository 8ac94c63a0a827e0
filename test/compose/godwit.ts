/** Runs scripts on a cluster that has their images. */

import { text } from "node:stream/consumers";

import type { ApplicationInfo } from "../../proto/gen/godwit/v1/application.ts";
import type { TestCluster } from "../e2e/cluster.ts";
import type { Engine } from "./script.ts";

/** @param onFailure It gets the words of each apply that fails. */
export const godwitEngine = (
  cluster: TestCluster,
  onFailure?: (application: string, words: string) => void,
): Engine => ({
  async up(application, folder, prune) {
    const { code, stderr } = await cluster.cli([
      "apply",
      `${folder}/compose.yaml`,
      ...(prune ? ["--prune"] : []),
    ]);
    if (code !== 0) onFailure?.(application, stderr);
    return code === 0;
  },
  down: (application, _, volumes) => cluster.cli(["down", application, ...(volumes ? ["--volumes"] : [])]),
  async removeBinds(application) {
    const applications = await cluster.json<ApplicationInfo[]>("app", "ls");
    for (const { name } of applications.find((one) => one.name === application)?.binds?.parts ?? [])
      await cluster.must("volume", "rm", "--now", name);
  },
  async running(application) {
    const all = await cluster.json<{ name: string; state: string }[]>("ps");
    const own = all.filter(({ name, state }) => name.endsWith(`.${application}`) && state === "running");
    return new Map(own.map(({ name }) => [name.slice(0, name.indexOf(".")), name]));
  },
  act: (action, container) => cluster.must(action, container),
  sh: (container, script) => cluster.must("exec", container, "--", "sh", "-c", script),
  async onHost(command) {
    const { stdout } = cluster.dev.exec("n1", [...command], { stdio: ["ignore", "pipe", "ignore"] });
    return stdout === null ? "" : await text(stdout);
  },
});

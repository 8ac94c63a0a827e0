/**
 * 0.1 did not save the names of a container's output pipes, and containers that it has started may still run. Their
 * names are taken from the descriptors of their first process.
 */

import { readIfExists } from "../../shared/files/missing.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";
import { readLink } from "../../shared/linux/proc.ts";
import { isAlive } from "../../shared/linux/process.ts";
import type { InitProcess } from "../model/record.ts";
import type { OutputNames } from "../runtime/container/output-names.ts";
import { containerPaths } from "../runtime/container/paths.ts";
import { listContainers, readRecord } from "../runtime/container/record-store.ts";
import type { DataMigration } from "./data-migration.ts";

function pipeOf({ pid, startTicks }: InitProcess, descriptor: 1 | 2): string {
  const target = readLink(`/proc/${pid}/fd/${descriptor}`);
  // Another process may have the pid by now.
  return target.startsWith("pipe:") && isAlive(pid, startTicks) ? target : "";
}

export const saveOutputNames: DataMigration = {
  what: "save the names of the containers' output pipes",
  run(config) {
    for (const id of listContainers(config)) {
      const path = containerPaths(config, id).outputNames;
      if (readIfExists(path) !== undefined) continue;
      const status = readRecord(config, id)?.status;
      const init = status !== undefined && "init" in status ? status.init : undefined;
      if (init === undefined) continue;
      const names: OutputNames = { stdout: pipeOf(init, 1), stderr: pipeOf(init, 2) };
      // A power cut ends the container too, so the file need not survive one.
      replaceFileSync(path, JSON.stringify(names), "unsynced");
    }
  },
};

/** `report`: writes what a bug report needs into one file. */

import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import { remark, say } from "../../local/say.ts";
import { DEFAULT_DATA_DIR } from "../../dev/plan.ts";
import { folderOfApi } from "../../dev/record.ts";
import { FILES } from "../../machine/files.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { clusterSections } from "./cluster.ts";
import { gather, type Sections } from "./gather.ts";
import { devSections, installedSections, MACHINE_SECTIONS } from "./machine.ts";
import { connectApi, lastAddress } from "../../local/connect.ts";

function daemonSections(address: string | undefined): Sections {
  const folder = folderOfApi(address) ?? (process.env["GODWIT_DEV_DATA"] || DEFAULT_DATA_DIR);
  const [isInstalled, hasDev] = [existsSync(dirname(FILES.agent)), existsSync(folder)];
  if (isInstalled || hasDev)
    return { ...(isInstalled && installedSections()), ...(hasDev && devSections(folder)) };
  const reason = "this machine is no host; run 'godwit report' on the hosts concerned, too";
  return { "configuration and logs": () => Promise.reject(new Error(reason)) };
}

export async function report(file: string | undefined, options: { readonly api?: string }): Promise<void> {
  const path = file ?? `godwit-report-${new Date().toISOString().replace(/[-:]|\.\d+/g, "")}.txt`;
  if (existsSync(path)) throw new GodwitError("exists", `${path} exists already; name another file`);
  using stack = new DisposableStack();
  const connecting = connectApi(options.api).then((api) => stack.use(api));
  const { gaps, text } = await gather({
    ...MACHINE_SECTIONS,
    ...clusterSections(connecting),
    ...daemonSections(lastAddress.value),
  });
  // Only a new file is sure to have this mode.
  await writeFile(path, text, { flag: "wx", mode: 0o600 });
  for (const gap of gaps) remark(`not gathered: ${gap}`);
  say(
    `wrote ${path} (${formatBytes(Buffer.byteLength(text))}); read it before you send it: it has names, addresses and paths`,
  );
}

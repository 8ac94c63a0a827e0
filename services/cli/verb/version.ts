/** `version`: shows the version of this command. */

import { VERSION } from "../../../shared/daemon/version.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { say } from "../../local/say.ts";

export function version(format: OutputFormat): void {
  if (format === "json") printJson({ godwit: VERSION, node: process.versions.node });
  else say(`godwit ${VERSION} (node ${process.versions.node})`);
}

/** `limits`: shows and sets the limits of containers that have none of their own. */

import type { DefaultLimitsInfo, SetDefaultLimitsRequest } from "../../../proto/gen/godwit/v1/api.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { defaultLimitLines, defaultLimitsDocument } from "../../text/limits.ts";
import { say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}

export async function showLimits(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  print(await api.call("getDefaultLimits", {}), options);
}

export async function setLimits(request: SetDefaultLimitsRequest, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  print(await api.call("setDefaultLimits", request), options);
}

function print({ limits }: DefaultLimitsInfo, { output }: Options): void {
  if (output === "json") printJson(defaultLimitsDocument(limits));
  else for (const line of defaultLimitLines(limits)) say(line);
}

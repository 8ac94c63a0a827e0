/** Flags and helpers that many verbs share. */

import { type Command, Option } from "commander";
import { parseFormat } from "./output.ts";

export const apiOption = (): Option =>
  new Option(
    "--api <address>",
    "address of the API: unix:/PATH or HOST:PORT, several separated by commas (default: $GODWIT_API, then the current context, then the cluster of 'godwit dev up')",
  );
export const outputOption = (): Option =>
  new Option("-o, --output <format>", "table (default), wide or json")
    .default("table" as const)
    .argParser(parseFormat);
export const detachOption = (): Option =>
  new Option("--detach", "return at once, without waiting for the result").default(false);

/** Makes an action that loads a verb only when it is used, and gives it the command's operands and then all flags. */
export function lazily<Operands extends unknown[] = []>(
  load: () => Promise<NoInfer<(...given: [...Operands, flags: never]) => Promise<void>>>,
) {
  return async function (this: Command): Promise<void> {
    const run = await load();
    await run(...(this.processedArgs as Operands), this.optsWithGlobals<never>());
  };
}

/** Adds a command that asks the API and can print JSON. */
export const verb = (parent: Command, name: string, description: string): Command =>
  parent.command(name).description(description).addOption(outputOption()).addOption(apiOption());

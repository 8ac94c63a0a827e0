/** Entry point of the `godwit` command. */

import { ownArguments } from "../../shared/programs/node-arguments.ts";
import { bundledMain } from "./bundled.ts";

async function fromSources(argv: readonly string[]): Promise<void> {
  const { runAndExit } = await import("./run-and-exit.ts");
  await runAndExit(async () => {
    if (argv[0] === "dev") await (await import("./verb/dev.ts")).dev(argv.slice(1));
    else await (await import("./program.ts")).runProgram(argv);
  });
}

const words = ownArguments();
await (bundledMain(words[0] ?? "") ?? fromSources)(words);

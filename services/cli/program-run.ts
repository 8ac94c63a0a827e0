/** Flags of `run`, and of the verbs that wait for a container's end. */

import { Option, type Command } from "commander";
import { readOrder, type Reading } from "./docker/run-order.ts";
import { inOrder } from "../../proto/settings/order.ts";
import { apiOption, outputOption } from "./shared-flags.ts";
import type { RunFlags } from "./verb/run-request.ts";
import type { GivenFlags } from "../../proto/settings/flag.ts";
import { containerOptions, specFromFlags } from "../settings/options.ts";

const ownOptions = (): Option[] => [
  new Option("--dry-run", "only show where it would be placed, and why not on the other nodes").default(
    false,
  ),
  new Option(
    "-d, --detach",
    "after NAME IMAGE: return at once; in Docker's order: do not attach, and print its id when it runs",
  ).default(false),
  new Option(
    "--attach",
    "print its output until it ends, and exit with its exit code (default with --rm, -i or -t)",
  )
    .default(false)
    .conflicts("detach"),
  new Option("--name <name>", "name it, with the arguments in Docker's order (default: a name is made up)"),
  new Option("--entrypoint <program>", "replace the image's entrypoint and command").conflicts("args"),
  new Option("--env-file <file>", "read variables from lines of NAME=VALUE; quotes are kept; can be repeated")
    .argParser((file, before: readonly string[]) => [...before, file])
    .default([]),
  new Option("--pull <when>", "when to pull the image: missing (default), always or never")
    .choices(["missing", "always", "never"])
    .default("missing"),
];

export function addRunVerb(program: Command): void {
  let reading: Reading;
  const run = program
    .command("run")
    .description(
      "start a container: 'run NAME IMAGE', or in Docker's order 'run [--name NAME] IMAGE [ARGUMENTS]'",
    )
    .argument("<name>", "left out in Docker's order")
    .argument("[image]", "it is pulled if the cluster lacks it")
    .argument("[command...]", "after NAME IMAGE --, it replaces the image's entrypoint and command")
    .action(async (_name, _image, _command, _flags, self: Command) => {
      const flags = self.optsWithGlobals<RunFlags & GivenFlags>();
      const settings = specFromFlags(flags);
      const { run } = await import("./verb/run.ts");
      await run({ settings, reading, operands: self.args }, flags);
    });
  const options = [...containerOptions, ...ownOptions(), outputOption(), apiOption()];
  for (const option of inOrder("run", options, (one) => one.name())) run.addOption(option);
  // In Docker's order, all words after the image belong to the container. Commander is told so by a "--".
  const parseOptions = run.parseOptions.bind(run);
  run.parseOptions = (args) => {
    reading = readOrder(args, run.options);
    const { firstOperand, order } = reading;
    const isOpen = order !== "godwit" && firstOperand < args.length;
    return parseOptions(isOpen ? args.toSpliced(firstOperand, 0, "--") : args);
  };
}

export function addEndVerbs(program: Command): void {
  program
    .command("attach")
    .description(
      "connect to the command of a container that was run with -i, -t or --attach; Ctrl-P Ctrl-Q leaves it",
    )
    .argument("<name>")
    .addOption(apiOption())
    .action(async (name: string, _: unknown, self: Command) => {
      const { attach } = await import("./verb/attach.ts");
      await attach(name, self.optsWithGlobals());
    });
  program
    .command("wait")
    .description("wait until containers end, print their exit codes, and exit with the first that is not 0")
    .argument("<names...>")
    .addOption(apiOption())
    .action(async (names: string[], _: unknown, self: Command) => {
      const { wait } = await import("./verb/wait.ts");
      await wait(names, self.optsWithGlobals());
    });
}

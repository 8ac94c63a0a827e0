/** Flags of the verbs for jobs. */

import { type Command, Option } from "commander";
import { logOptions } from "./log-flags.ts";
import { parseCount } from "../../shared/text/quantity.ts";
import { apiOption, detachOption, lazily, outputOption } from "./shared-flags.ts";

const runOption = (byDefault: string): Option =>
  new Option("--run <number>", `which run (default: ${byDefault})`).argParser((text) =>
    parseCount(text, "run", 1),
  );

export function addJobVerbs(program: Command): void {
  const job = program
    .command("job")
    .description(
      "manage jobs, which 'apply' creates: ls, inspect, run, wait, logs, stop, suspend, resume, rm",
    );
  const verbs = () => import("./verb/job.ts");
  const add = (usage: string, description: string, options: readonly Option[]): Command => {
    const verb = job.command(usage).description(description);
    for (const option of [...options, apiOption()]) verb.addOption(option);
    return verb;
  };
  add("ls", "list jobs", [outputOption()]).action(lazily(async () => (await verbs()).list));
  const attempt = new Option("--attempt <number>", "which attempt of the run (default: the last)").argParser(
    (text) => parseCount(text, "attempt", 1),
  );
  for (const [verb, description, options] of [
    ["inspect", "show a job with its runs", [outputOption()]],
    ["run", "run a job now, print its output, and exit with its exit code", [detachOption(), outputOption()]],
    ["wait", "wait for a run to end, and exit with its exit code", [runOption("the last"), outputOption()]],
    [
      "logs",
      "print the output of a run, also after it has ended",
      [runOption("the last"), attempt, ...logOptions()],
    ],
    ["stop", "stop a run, without a retry", [runOption("all that have not ended"), detachOption()]],
    ["suspend", "start no more runs by the job's schedule", []],
    ["resume", "follow the schedule again, from its next time on", []],
  ] as const)
    add(`${verb} <job>`, description, options).action(async (name: string, _: unknown, self: Command) => {
      await (await verbs())[verb](name, self.optsWithGlobals());
    });
  add("rm <jobs...>", "stop and remove jobs, with their output", [detachOption()]).action(
    lazily<[string[]]>(async () => (await verbs()).remove),
  );
}

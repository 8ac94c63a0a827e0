/** `convert`: prints Godwit's application file for compose files. It needs no cluster. */

import type { ComposeOptions } from "../../application/compose/options.ts";
import { readCompose } from "../../application/compose/read.ts";
import { applicationText, servicesText } from "../../application/compose/write.ts";
import { originOf } from "../../application/converted/origin.ts";
import { plainServices } from "../../application/converted/plain-services.ts";
import { describeFindings } from "../../application/findings.ts";
import type { Finding } from "../../application/model.ts";
import { inputsAt } from "../../application/read.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { inputName } from "../../local/read-input.ts";
import { harmlessJson, oneLine, remark } from "../say.ts";

function say(findings: readonly Finding[]): void {
  for (const line of describeFindings(findings)) remark(oneLine(line));
}

export async function convert(
  paths: readonly string[],
  compose: ComposeOptions,
  asServices: boolean,
): Promise<void> {
  const inputs = await inputsAt(paths);
  const own = inputs.find(({ kind }) => kind === "application" || kind === "service");
  if (own !== undefined)
    throw new ExitWith(EXIT.usage, `${own.name} is not a compose file, but one of Godwit's own`);
  const { application, isReadable, mistakes, tree } = readCompose(inputs, {
    environment: process.env,
    compose,
  });
  if (!isReadable || tree === undefined) {
    say(mistakes);
    throw new ExitWith(EXIT.usage, `cannot convert ${inputs.map(({ name }) => name).join(" and ")}`);
  }
  const origin = originOf(tree, application);
  // Version 0.2 took one file and no flags, so any other call has always meant an application.
  const isAsBefore =
    inputs.every(({ name }) => name === inputName(paths[0] ?? "")) &&
    (compose.envFiles ?? compose.profiles ?? compose.projectName) === undefined;
  const text = asServices
    ? servicesText(plainServices(application, origin))
    : applicationText({ ...application, origin: isAsBefore ? origin : undefined });
  if (asServices)
    remark(
      "services get no bind mounts, env_file, networks or order, and each replica has its own volumes of 10g",
    );
  // YAML has quoted the texts with control characters, and its escapes are those of JSON.
  process.stdout.write(harmlessJson(text));
  const unset = application.secrets.flatMap(({ from, name, place }) =>
    from !== undefined && "environment" in from && process.env[from.environment] === undefined
      ? {
          place,
          message: `secret ${name}: Godwit's own files read no .env, so export ${from.environment} before you apply`,
        }
      : [],
  );
  say([...application.remarks, ...unset]);
  say(mistakes);
  if (mistakes.length > 0) throw new ExitWith(EXIT.failed, "correct the result by hand before you apply it");
}

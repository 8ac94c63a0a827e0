/** `convert`: prints Godwit's application file for compose files. It needs no cluster. */

import type { ComposeOptions } from "../../application/compose/options.ts";
import { readCompose } from "../../application/compose/read.ts";
import { applicationText } from "../../application/compose/write.ts";
import { describeFindings } from "../../application/findings.ts";
import type { Finding } from "../../application/model.ts";
import { inputsAt } from "../../application/read.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { harmlessJson, oneLine, remark } from "../../local/say.ts";

function say(findings: readonly Finding[]): void {
  for (const line of describeFindings(findings)) remark(oneLine(line));
}

export async function convert(paths: readonly string[], compose: ComposeOptions): Promise<void> {
  const inputs = await inputsAt(paths);
  const own = inputs.find(({ kind }) => kind === "application" || kind === "service");
  if (own !== undefined)
    throw new ExitWith(EXIT.usage, `${own.name} is not a compose file, but one of Godwit's own`);
  const { application, isReadable, mistakes } = readCompose(inputs, {
    environment: process.env,
    compose,
  });
  if (!isReadable) {
    say(mistakes);
    throw new ExitWith(EXIT.usage, `cannot convert ${inputs.map(({ name }) => name).join(" and ")}`);
  }
  // YAML has quoted the texts with control characters, and its escapes are those of JSON.
  process.stdout.write(harmlessJson(applicationText(application)));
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

/** Fuzzes application files as people write them. */

import { readFileSync } from "node:fs";

import { checkServiceSpec } from "../../../scheduler/model/service-check.ts";
import { kindOf } from "../../../services/application/file-kind.ts";
import { describeFindings } from "../../../services/application/findings.ts";
import { cleanText } from "../../../services/application/input.ts";
import { readApplicationTexts } from "../../../services/application/read.ts";
import { awaitOrRefuse, holds, sameText, type Target } from "../target.ts";

const EXAMPLE = new URL("../../../docs/example/notes.yaml", import.meta.url);
const name = "app.yaml";

export const target: Target = {
  check: async (input) => {
    const text = cleanText(input.toString("utf8").replace(/^\uFEFF+/, ""));
    if (kindOf({ name, text, folder: undefined }) === "compose") return;
    const read = (given: string) => awaitOrRefuse(() => readApplicationTexts([{ name, text: given }], {}));
    const reading = await read(text);
    if (reading === undefined) return;
    const { application, mistakes } = reading;
    const lines = text.split("\n").length;
    for (const { place } of mistakes) holds(place.line >= 1 && place.line <= lines, "a mistake is in a line");
    describeFindings(mistakes);
    sameText(
      await read(`\uFEFF${text.replaceAll("\n", "\r\n")}`),
      reading,
      "a file from Windows is the same",
    );
    if (mistakes.length > 0 || application.name === undefined) return;
    for (const { spec } of application.services) {
      const template = spec.template && { ...spec.template, image: spec.template.image.toLowerCase() };
      // The API, and not the file, decides whether a volume of another project may be named.
      if (template?.volumes.some((mount) => mount.name.includes("."))) continue;
      holds(
        (await awaitOrRefuse(async () => (checkServiceSpec({ ...spec, template }), true))) === true,
        "the scheduler accepts it",
      );
    }
  },
  seeds: () =>
    [
      readFileSync(EXAMPLE, "utf8").replaceAll(/\{(file|env): .*\}/g, "{external: true}"),
      "application: a\nproject: b\nquota: {memory: 1g, netRate: 1m}\n---\nnetworks: {n: {range: 10.1.0.0/24}, m: }\nconfigs: {c: {text: x}}\n",
      "application: a\nx-c: &c {image: a, limits: {memory: 128}, capAdd: [FLY]}\nservices: {a: {after: {a: started}, container: {<<: *c, volumes: ['v:/v:size=1g']}}}\n",
    ].map((text) => Buffer.from(text)),
};

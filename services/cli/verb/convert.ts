/** `convert`: prints Godwit's services for a docker-compose file. It needs no cluster. */

import { isMap, stringify, visit } from "yaml";

import { GodwitError } from "../../../shared/error.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { convertCompose } from "../manifest/compose.ts";
import { blameOddCharacters, foreignKind } from "../manifest/likely-cause.ts";
import { documentsOf, MAX_MANIFEST_BYTES, readManifest } from "../manifest/service.ts";
import { Source } from "../manifest/source.ts";
import { inputName, readText } from "../read-input.ts";
import { harmlessJson, oneLine, remark } from "../say.ts";

function parse(source: Source): unknown {
  const [document] = documentsOf(source, { merge: true });
  for (const { message, pos } of document?.errors ?? []) source.report(pos[0], message);
  if (source.problems.length > 0) {
    blameOddCharacters(source);
    remark(source.describe().join("\n"));
    throw new ExitWith(EXIT.usage, `${source.name} is not valid YAML`);
  }
  if (document === undefined) return undefined;
  const { contents } = document;
  const foreign =
    isMap(contents) && !contents.has("services") ? foreignKind(contents, source.name) : undefined;
  if (foreign !== undefined) throw new GodwitError("invalid", foreign);
  // Numbers keep their spelling, so that the version 1.10 does not become 1.1.
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === "number") node.value = node.source;
    },
  });
  return document.toJS();
}

export async function convert(file: string): Promise<void> {
  const source = new Source(inputName(file), await readText(file, MAX_MANIFEST_BYTES));
  const { remarks, services } = convertCompose(parse(source));
  const documents = services.map((service) =>
    stringify(service, { lineWidth: 0, aliasDuplicateObjects: false }),
  );
  // YAML has quoted the texts with control characters, and its escapes are those of JSON.
  const text = harmlessJson(documents.join("---\n"));
  process.stdout.write(text);
  for (const one of remarks) remark(oneLine(one));
  const { source: result } = readManifest("the result", text);
  if (result.problems.length === 0) return;
  remark(result.describe().join("\n"));
  throw new ExitWith(EXIT.failed, "correct the result by hand before you apply it");
}

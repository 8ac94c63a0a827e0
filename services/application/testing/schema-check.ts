/** Checks files against the JSON schema, as an editor does. */

import { Ajv } from "ajv";
import { parseAllDocuments } from "yaml";
import { jsonSchema } from "../native/schema.ts";

const validate = new Ajv({ allErrors: true, strictTypes: false }).compile(
  JSON.parse(JSON.stringify(jsonSchema())) as object,
);

/** Returns the JSON pointers of the values that the schema refuses. */
export const refusedBySchema = (text: string): string[] =>
  parseAllDocuments(text, { merge: true }).flatMap((document) =>
    validate(document.toJS({ maxAliasCount: -1 }))
      ? []
      : (validate.errors ?? [])
          .filter(({ keyword }) => keyword !== "if")
          .map(({ instancePath }) => instancePath),
  );

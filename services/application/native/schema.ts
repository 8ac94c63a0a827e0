/** Makes the JSON schema of application files and service files, with which editors complete and check them. Pure. */

import { serviceOf } from "../../manifest/service.ts";
import { documentOf } from "./keys.ts";
import { ANY_NAME, type Key, meaningOf, type Outline, outlineOf, type Schema } from "./outline.ts";

/** Editors understand draft 7 best. */
const DRAFT = "http://json-schema.org/draft-07/schema#";

export function jsonSchema(): Schema {
  const service = outlineOf((map) => serviceOf(map));

  const mappingOf = ({ keys, required }: Outline): Schema => {
    const each = keys.find(({ name }) => name === ANY_NAME);
    if (each !== undefined) return { additionalProperties: valueOf(each) };
    const properties = Object.fromEntries(keys.map((key) => [key.name, described(key)]));
    return { properties, additionalProperties: false, ...(required.length === 0 ? {} : { required }) };
  };
  const valueOf = ({ inner, schema }: Key): Schema => {
    if (inner === undefined) return schema;
    const mapping = mappingOf(inner);
    return {
      ...schema,
      ...(schema["type"] === "array" ? { items: { type: "object", ...mapping } } : mapping),
    };
  };
  const described = (key: Key): Schema => {
    const meaning = meaningOf(key)
      ?.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, "$1")
      .replace(/: see below$/, "");
    const isPlain = key.inner === undefined && meaning !== key.expected;
    const description = isPlain ? `${meaning}. Value: ${key.expected}` : meaning;
    const value = key.name === "container" ? { allOf: [{ $ref: "#/definitions/container" }] } : valueOf(key);
    return { description, ...value };
  };
  const documentWith = (outline: Outline): Schema => ({
    ...mappingOf(outline),
    patternProperties: { "^x-": {} },
  });

  const container = service.keys.find(({ name }) => name === "container");
  return {
    $schema: DRAFT,
    title: "Godwit application file or service file",
    type: ["object", "null"],
    if: { type: "object", anyOf: [{ required: ["container"] }, { required: ["name"] }] },
    // oxlint-disable-next-line unicorn/no-thenable -- JSON Schema has this keyword.
    then: documentWith(service),
    else: documentWith(outlineOf(documentOf)),
    definitions: { container: container && valueOf(container) },
  };
}

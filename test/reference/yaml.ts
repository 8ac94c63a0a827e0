/** Describes every key of application files and service files. */

import assert from "node:assert/strict";

import { buildOf } from "../../services/application/native/build.ts";
import { documentOf } from "../../services/application/native/keys.ts";
import { MEANINGS } from "../../services/application/native/meanings.ts";
import {
  allKeysOf,
  ANY_NAME,
  SETTING_NOTES,
  type Key,
  meaningOf,
  outlineOf,
} from "../../services/application/native/outline.ts";
import { serviceOf } from "../../services/manifest/service.ts";
import { code, table } from "./markdown.ts";

const isNamed = ({ name }: Key): boolean => name !== ANY_NAME;

export function yamlPage(): string[] {
  const service = outlineOf((map) => serviceOf(map));
  const keys = allKeysOf(service).filter(isNamed);
  const ofApplication = allKeysOf(outlineOf(documentOf))
    .filter(isNamed)
    .filter(({ path }) => !/^(services|jobs\.\*\.container)\.|^jobs\.\*\.build/.test(path));
  const ofBuild = allKeysOf(outlineOf(buildOf));
  const gone = Object.keys(MEANINGS).filter(
    (path) => ![...keys, ...ofApplication, ...ofBuild].some((key) => key.path === path),
  );
  assert.deepEqual(
    gone,
    [],
    "services/application/native/meanings.ts has meanings of keys that do not exist",
  );
  const rowOf = (key: Key): string[] => {
    const [{ expected, path }, meaning] = [key, meaningOf(key)];
    assert(
      meaning !== undefined,
      `give the key ${path} a meaning in its setting, or in services/application/native/meanings.ts`,
    );
    const shown = path.replace(/^container\./, "").replace(ANY_NAME, "NAME");
    return [code(shown), meaning, expected === meaning ? "as its flag" : expected];
  };
  const isOfContainer = ({ path }: Key): boolean => path.startsWith("container.");
  const flagCell = ({ path }: Key): string =>
    (SETTING_NOTES.get(path)?.options ?? []).map(({ long }) => code(long)).join(", ");
  return [
    "# Keys of application files and service files",
    "`godwit apply` and `godwit diff` read these keys; [applications](../applications.md) and [services](../services.md) have examples. Below, `a.b` is the\nkey `b` in the mapping `a`, and `a[].b` is that key in each item of the list `a`. Top-level keys that begin with `x-` are ignored, and any other\nunknown key is an error.",
    "## The application",
    table(["key", "meaning", "value"], ofApplication.map(rowOf)),
    "## The service",
    "In a service file, each YAML document has these keys. In an application file, they go under `services.NAME`.",
    table(["key", "meaning", "value"], keys.filter((key) => !isOfContainer(key)).map(rowOf)),
    "## Its build",
    "In an application file, services and jobs also have these keys.",
    table(["key", "meaning", "value"], ofBuild.map(rowOf)),
    "## Its containers",
    "These keys go under `container`. Where a flag can be repeated, its key takes a list or a mapping.",
    table(
      ["key", "meaning", "value", "flag of `run`"],
      keys.filter(isOfContainer).map((key) => [...rowOf(key), flagCell(key)]),
    ),
  ];
}

import { expect, test } from "vitest";
import { fieldChanges } from "../../../services/manifest/compare.ts";
import { ServiceChange } from "../../gen/godwit/v1/api.ts";
import { parseMount, secretText } from "./secrets.ts";

test.each([
  ["a", {}],
  ["a:db/password", { path: "db/password" }],
  ["a:mode=0400", { mode: 0o400 }],
  ["a:/etc/a:mode=0040,uid=0,gid=70", { path: "/etc/a", mode: 0o40, uid: 0, gid: 70 }],
])("%s is read and written", (text, fields) => {
  const mount = parseMount(text, false);
  expect(mount).toEqual({ name: "a", config: false, path: "", ...fields });
  expect(secretText(mount)).toBe(text);
});

test.each(["a:mode=888", "a:mode=4755", "a:/x:uid=root", "a:owner=1"])("%s is refused", (text) => {
  expect(() => parseMount(text, false)).toThrow(/invalid option/);
});

test("another version is a change", () => {
  const spec = (version: number) => ({ template: { secrets: [{ name: "a", config: true, version }] } });
  expect(fieldChanges(ServiceChange.create({ before: spec(1), after: spec(3) }))).toEqual([
    { sign: "~", field: "container.configs.a.version", before: 1, after: 3 },
  ]);
});

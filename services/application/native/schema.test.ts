import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

import { readApplicationTexts } from "../read.ts";
import { refusedBySchema } from "../testing/schema-check.ts";

const textOf = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

test.for(["docs/example/notes.yaml", "test/compat/spoken/v4/service.yaml"])(
  "the schema accepts %s",
  (path) => {
    expect(refusedBySchema(textOf(path))).toEqual([]);
  },
);

test("the manual shows the example as it is, and the example lacks only what its reader has to supply", async () => {
  const text = textOf("docs/example/notes.yaml");
  expect(textOf("docs/applications.md")).toContain(text);
  const { mistakes } = await readApplicationTexts([{ name: "notes.yaml", text }]);
  expect(mistakes.filter(({ message }) => !message.includes("only this text was sent"))).toEqual([]);
});

test.for([
  ["servces: {}", ""],
  ["services: {web: {}}", "/services/web"],
  ["services: {web: {name: web, container: {image: a}}}", "/services/web"],
  ["services: {web: {replicas: -1, container: {image: a}}}", "/services/web/replicas"],
  ["services: {web: {after: {web: done}, container: {image: a}}}", "/services/web/after/web"],
  ["services: {web: {spread: [{maxSkew: 1}], container: {image: a}}}", "/services/web/spread/0"],
  ["jobs: {a: {timeout: 5, container: {image: a}}}", "/jobs/a/timeout"],
  ["jobs: {a: {container: {image: a, healthcheck: {}}}}", "/jobs/a/container"],
  ["jobs: {a: {container: {image: a, command: date}}}", "/jobs/a/container/command"],
  ["jobs: {a: {container: {image: a, init: 'yes'}}}", "/jobs/a/container/init"],
  ["volumes: {v: {copies: 3}}", "/volumes/v/copies"],
  ["secrets: {s: {text: a}}", "/secrets/s"],
] as const)("the schema and the reader both refuse %s", async ([part, pointer]) => {
  const text = `application: a\n${part}`;
  expect(refusedBySchema(text)).toEqual([pointer]);
  expect((await readApplicationTexts([{ name: "f", text }])).mistakes).not.toEqual([]);
});

import { expect, test } from "vitest";

import { makeProgram } from "../program.ts";
import { expectedAfter } from "./expected.ts";

const program = makeProgram();

test.each([
  ["", expect.arrayContaining(["run", "stats", "node"])],
  ["node ", expect.arrayContaining(["drain", "ls"])],
  ["move ", "container"],
  ["move --mode cold web ", "node"],
  ["stop a b ", "container"],
  ["run ", []],
  ["run web ", "image"],
  ["run --node ", "node"],
  ["run --secret ", "secret"],
  ["run --mem", expect.arrayContaining(["--memory"])],
  ["node drain ", "node"],
  ["volume rm ", "volume"],
  ["volume create ", []],
  ["token revoke ", "token"],
  ["ps --context ", "context"],
  ["context use ", "context"],
  ["context add ", []],
  ["ps -o ", ["table", "wide", "json"]],
  ["exec web -- ", []],
  ["apply ", []],
])("after 'godwit %s'", (line, expected) => {
  expect(expectedAfter(program, line.split(" ")).expected).toEqual(expected);
});

import { expect, test } from "vitest";

import { runCommand } from "./command.ts";

test.each([
  ["exit 3", 3],
  ["kill -TERM $$", 143],
  ["kill -KILL $$", 137],
])("'%s' ends with code %i", async (script, code) => {
  expect(await runCommand("sh", ["-c", script])).toMatchObject({ code });
});

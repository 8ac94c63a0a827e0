import { expect, test } from "vitest";
import { RESOURCES } from "./all.ts";

test("each command belongs to one resource, and only that one declares its events", () => {
  const all = Object.values(RESOURCES);
  const names = all.flatMap(({ commands }) => Object.keys(commands));
  expect(names).toEqual([...new Set(names)]);
  for (const { commands, events } of all)
    expect(Object.keys(events).filter((name) => !(name in commands))).toEqual([]);
});

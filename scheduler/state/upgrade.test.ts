import { expect, test } from "vitest";

import { SPEAKS } from "../../proto/contract/speaks.ts";
import { Command } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, Image, MigrationFigures } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTINGS } from "../../proto/settings/all.ts";
import { hasNewField } from "../../proto/settings/table.ts";
import { command } from "./command.ts";
import { sampleNode } from "../testing/sample.ts";
import { commandDuringUpgrade } from "./upgrade.ts";

const figures = MigrationFigures.fromPartial({ connections: {} });

test.each([
  ["pulledLayers", command("imageAdded", { image: Image.create({ pulledLayers: { digests: ["digest"] } }) })],
  ["speaks", command("nodeJoined", { info: sampleNode("n1", { speaks: SPEAKS }), incarnation: "i" })],
  ["connections", command("migrationFinished", { id: "id", figures })],
  ["notesUser", command("containerRemoved", { id: "id", notesUser: true })],
])("during an upgrade, the log does not get the field %s", (field, given) => {
  const [before, after] = [given, commandDuringUpgrade(given)].map((one) =>
    JSON.stringify(Command.toJSON(one)),
  );
  expect([before?.includes(field), after?.includes(field)]).toEqual([true, false]);
});

test("a new setting counts only with another value than its default", () => {
  const table = { ...SETTINGS, hostname: { ...SETTINGS.hostname, isNew: true } } as const;
  const counts = (given: Partial<ContainerSpec>) =>
    hasNewField(table, ContainerSpec.create(given), ContainerSpec.create());
  expect([counts({ name: "web" }), counts({ hostname: "db" })]).toEqual([false, true]);
});

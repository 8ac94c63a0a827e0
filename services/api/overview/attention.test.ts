import { expect, test } from "vitest";

import { WorkloadRow } from "../../../proto/gen/godwit/v1/overview.ts";
import { attentionOf } from "./attention.ts";

test("a warning that only repeats a listed failure is left out", () => {
  const row = WorkloadRow.create({ kind: "job", name: "report", troubled: true, message: "exit code 7" });
  const texts = [
    "job report has failed in run 2: exit code 7",
    "job report has skipped its last time: it ran",
  ];
  expect(
    attentionOf(
      [row],
      texts.map((text) => ({ text })),
    ).warnings,
  ).toEqual(texts.slice(1));
});

test("50,000 waiting containers and 1,000 failed services make a short answer that counts the rest", () => {
  const rows = Array.from({ length: 1_000 }, (_, at) =>
    WorkloadRow.create({ kind: "service", name: `s${at}`, troubled: true }),
  );
  const warnings = Array.from({ length: 50_000 }, (_, at) => ({
    text: `container c${at} is waiting for a node`,
  }));
  expect(attentionOf(rows, warnings)).toMatchObject({
    troubled: rows.slice(0, 5),
    troubledTotal: 1_000,
    warnings: ["container c0 is waiting for a node (the same for c1, c2, c3 and 1996 more)"],
    warningsLeftOut: 48_000,
  });
});

import { setImmediate } from "node:timers/promises";

import { expect, test } from "vitest";

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { HeldRecords } from "./held-records.ts";

function held() {
  const [made, written]: [number[], number[]] = [[], []];
  const records = new HeldRecords({ write: async (_kind, body) => void written.push(body.length) }, 5);
  records.hold();
  const pieces = [1, 2, 3, 4].values().map((length) => (made.push(length), Buffer.alloc(length)));
  return { made, written, records, sent: records.writePieces(RecordKind.LAYER, pieces) };
}

test("records are made ahead up to a limit, and written in order once they are released", async () => {
  const { made, records, sent, written } = held();
  await setImmediate();
  expect({ made, written }).toEqual({ made: [1, 2, 3], written: [] });
  await records.release();
  expect(await sent).toBe(10);
  expect(written).toEqual([1, 2, 3, 4, 0]);
});

test("the maker of records that are never released fails", async () => {
  const { records, sent, written } = held();
  records[Symbol.dispose]();
  await expect(sent).rejects.toThrow("the copy has ended");
  expect(written).toEqual([]);
});

test("a held record keeps its content when its maker reuses the buffer", async () => {
  const written: string[] = [];
  const records = new HeldRecords({ write: async (_kind, body) => void written.push(String(body)) });
  records.hold();
  const buffer = Buffer.alloc(2);
  await records.writePieces(
    RecordKind.LAYER,
    ["a", "b"].values().map((letter) => buffer.fill(letter)),
  );
  await records.release();
  expect(written.join("")).toBe("aabb");
});

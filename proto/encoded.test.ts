import { expect, test } from "vitest";
import { Allocation } from "./gen/godwit/v1/log.ts";
import { encoded } from "./encoded.ts";

const one = Allocation.fromPartial({ node: "n1", epoch: 7, message: "x".repeat(300) });

test("a message is encoded correctly, whatever was encoded before it", () => {
  const first = encoded(Allocation, one);
  encoded(Allocation, { ...one, node: "n2", message: "y".repeat(500) });
  expect(Buffer.compare(first, Allocation.encode(one).finish())).toBe(0);
  expect(Allocation.decode(first)).toEqual(one);
});

test("a message that cannot be encoded does not affect the next one", () => {
  expect(() => encoded(Allocation, { ...one, exitCode: 0.5 })).toThrow(/int/);
  expect(Allocation.decode(encoded(Allocation, one))).toEqual(one);
});

test("a message can be extended with fields that are already encoded", () => {
  const node = { tag: (1 << 3) | 2, bytes: Buffer.from("n2") };
  const fields = { bytes: Allocation.encode(Allocation.fromPartial({ restarts: 3 })).finish() };
  const bytes = encoded(Allocation, one, [node, fields]);
  expect(Allocation.decode(bytes)).toEqual({ ...one, node: "n2", restarts: 3 });
  expect(Allocation.decode(encoded(Allocation, one))).toEqual(one);
});

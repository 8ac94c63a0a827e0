import fc from "fast-check";
import { expect, test } from "vitest";

import { MessageReader } from "./message-reader.ts";

const readerInto = (messages: Buffer[]): MessageReader =>
  new MessageReader({
    head: (bytes) => {
      const end = bytes.indexOf("\n");
      if (end < 0) return undefined;
      const headBytes = end + 1;
      return end === 0
        ? { headBytes }
        : { headBytes, room: Buffer.alloc(Number(bytes.toString("latin1", 0, end))) };
    },
    message: (bytes) => messages.push(bytes),
  });

test("messages are the same however their bytes are cut", () => {
  const length = fc.oneof(fc.nat(20), fc.nat(100_000));
  fc.assert(
    fc.property(fc.array(length, { maxLength: 8 }), fc.array(length), (lengths, cuts) => {
      const sent = lengths.map((bytes, at) => Buffer.alloc(bytes, `${at}\nabc`));
      let rest = Buffer.concat(
        sent.flatMap((one) => [Buffer.from(`${one.length}\n`), one, Buffer.from("\n")]),
      );
      const messages: Buffer[] = [];
      const reader = readerInto(messages);
      for (const cut of [...cuts, Infinity]) {
        reader.take(rest.subarray(0, cut));
        rest = rest.subarray(cut);
      }
      expect(messages.map((one) => one.toString())).toEqual(sent.map((one) => one.toString()));
    }),
  );
});

test("a head that does not end is refused", () => {
  expect(() => readerInto([]).take(Buffer.alloc(100_000, "1"))).toThrow("too long");
});

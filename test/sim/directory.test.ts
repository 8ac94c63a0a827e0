/** The leader's directory and a host's copy of it, with slices that are lost, late and repeated. */

import fc from "fast-check";
import { expect, test } from "vitest";

import { DirectoryReader } from "../../proto/contract/directory-reader.ts";
import { DirectoryPage, Listing } from "../../proto/gen/godwit/v1/network.ts";
import { DirectoryBook } from "../../scheduler/leader/hosts/directory-book.ts";

/** Listings are this large, so that a few of them need several slices. */
const FILLER = "x".repeat(90_000);

const step = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      key: fc.constantFrom("a", "b", "c", "d", "e", "f", "g"),
      value: fc.option(fc.nat(2)),
    }),
  },
  { weight: 3, arbitrary: fc.constant("send" as const) },
  { weight: 4, arbitrary: fc.record({ deliver: fc.nat() }) },
  fc.constantFrom("new leader" as const, "new edition" as const),
);

test("a host ends with the leader's listings, whatever happens to the slices on their way", () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 50 }), (steps) => {
      const truth = new Map<string, Listing>();
      const reader = new DirectoryReader();
      const sent: Uint8Array[] = [];
      let epoch = 1;
      let book = new DirectoryBook(epoch);
      for (const one of steps)
        if (one === "send") sent.push(...[book.sliceAfter(reader.position)?.bytes ?? []].flat());
        else if (typeof one === "string") {
          if (one === "new leader") book = new DirectoryBook((epoch += 1));
          else book.clear();
          for (const listing of truth.values()) book.note(listing);
        } else if ("deliver" in one) {
          const slice = sent.at(-1 - (one.deliver % Math.max(1, sent.length)));
          if (slice !== undefined) reader.take(DirectoryPage.decode(slice));
        } else {
          const item =
            one.value === null
              ? undefined
              : ({ $case: "closedProject", value: `${one.key}${one.value}${FILLER}` } as const);
          truth.set(one.key, { key: one.key, item });
          book.note({ key: one.key, item });
        }
      for (
        let slice = book.sliceAfter(reader.position);
        slice !== undefined;
        slice = book.sliceAfter(reader.position)
      )
        expect(reader.take(DirectoryPage.decode(slice.bytes))).not.toBe("older");
      const short = (names: Iterable<string>): string[] =>
        Array.from(names, (name) => name.slice(0, 2)).sort();
      const wanted = [...truth.values()].flatMap(({ item }) =>
        item?.$case === "closedProject" ? item.value : [],
      );
      expect(short(reader.directory.closedProjects)).toEqual(short(wanted));
      expect(reader.isFresh).toBe(true);
    }),
  );
});

test("the leader forgets containers that have come and gone", () => {
  const book = new DirectoryBook(1);
  for (let number = 0; number < 20_000; number += 1) {
    book.note({ key: `${number}`, item: { $case: "lostNode", value: "10.95.224.1" } });
    book.note(Listing.create({ key: `${number}` }));
  }
  expect(book.position.revision).toBeLessThan(5_000);
});

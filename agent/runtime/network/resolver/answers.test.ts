import { expect, test } from "vitest";

import { Listing } from "../../../../proto/gen/godwit/v1/network.ts";
import { Directory } from "../../../../proto/contract/directory-reader.ts";
import { answersTo } from "./answers.ts";

const container = (name: string, last: number, aliases: string[] = [], more = {}): Listing => {
  const value = { id: name, name, project: name.split(".")[1] ?? "", address: `10.80.0.${last}` };
  return Listing.fromPartial({
    key: name,
    item: { $case: "container", value: { ...value, networking: { aliases }, ...more } },
  });
};

const directory = new Directory().take([
  {
    key: "db",
    item: { $case: "service", value: { name: "db.shop", project: "shop", address: "10.79.0.1" } },
  },
  container("db-1.shop", 1, ["shop_db", "db.example.org", "store"], { service: "db.shop" }),
  container("db-2.shop", 2, ["shop_db"], { service: "db.shop" }),
  container("cache.shop", 3, ["store", "db"]),
  container("hidden.shop", 4, [], { networking: { aliases: ["store"], networks: [{ network: "back" }] } }),
  container("web.shop", 5),
  container("web.blog", 6),
]);

test.each([
  ["web.shop", "Shop_DB", ["10.79.0.1"]],
  ["web.shop", "db.example.org", ["10.79.0.1"]],
  ["web.shop", "store", ["10.79.0.1", "10.80.0.3"]],
  ["web.shop", "db", ["10.79.0.1"]],
  ["web.blog", "shop_db", "no such name"],
  ["web.blog", "db.example.org", "outside"],
])("%s resolves %s to %j", (asker, name, expected) => {
  const verdict = answersTo(directory, directory.byName.get(asker)!, { name, type: "A" });
  expect(typeof verdict === "string" ? verdict : verdict.map((one) => "data" in one && one.data)).toEqual(
    expected,
  );
});

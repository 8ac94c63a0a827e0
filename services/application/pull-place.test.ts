import { expect, test } from "vitest";

import { parseGrant } from "../../proto/contract/rights.ts";
import { ImageInfo } from "../../proto/gen/godwit/v1/api.ts";
import { placeOfPull, type PullWish } from "./pull-place.ts";

function place(present: readonly string[], wish: PullWish, role = "admin", name = "app") {
  const images = present.map((text) => {
    const [stored = "", project] = text.split(" of ");
    return ImageInfo.create({ name: stored, project });
  });
  return placeOfPull(images, [parseGrant(role)], name, wish);
}

test.each<[string[], PullWish, string]>([
  [[], {}, "app of default"],
  [[], { isImplied: true }, "app of default"],
  [[], { isImplied: true, project: "shop" }, "app of shop"],
  [[], { shared: true }, "app of all"],
  [["app of shop"], {}, "app of shop"],
  [["app of shop"], { isImplied: true }, "default/app of default"],
  [["app:latest of shop"], { project: "blog" }, "blog/app of blog"],
  [["app"], {}, "app of all"],
  [["app"], { project: "shop" }, "app of shop"],
  [["app"], { isImplied: true, project: "shop" }, "shop/app of shop"],
  [["app", "shop/app:latest of shop"], { project: "shop" }, "shop/app of shop"],
  [["shop/app of shop"], {}, "app of default"],
])("beside %j, an admin's pull with %j makes %s", (present, wish, expected) => {
  const { project = "all", storedName } = place(present, wish);
  expect(`${storedName} of ${project}`).toBe(expected);
});

test("a member pulls for the own project only", () => {
  expect(place(["app"], {}, "operator:shop")).toMatchObject({ project: "shop", storedName: "shop/app" });
  for (const wish of [{ shared: true }, { project: "blog" }])
    expect(() => place([], wish, "operator:shop")).toThrow('lacks the right "run"');
});

test("a project gets no image by taking its name, and an admin learns of the copies that stay", () => {
  expect(() => place(["shop/app of shop"], {}, "admin", "shop/app")).toThrow("--project");
  expect(place(["shop/app of shop"], {}).notices).toEqual([expect.stringContaining("--project shop")]);
});

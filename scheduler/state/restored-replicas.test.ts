import { expect, test } from "vitest";
import { command } from "./command.ts";
import { digestOf, sampleImage } from "../testing/sample.ts";
import { ServiceWorld, webSpec } from "../testing/service-world.ts";
import { definitionsWarnings } from "./rules/definitions.ts";
import { imageOf } from "./image-of.ts";

const restoring = (name: string, expectedVersion = 0) => {
  const list = [{ name, image: "restored/web", imageDigest: digestOf("f"), created: false }];
  const restored = { templateDigest: digestOf("a"), list };
  return command("servicesApplied", { services: [{ spec: webSpec("a"), expectedVersion, restored }] });
};
const imagesOf = ({ cluster, containers }: ServiceWorld): string =>
  containers.map(({ spec }) => spec && imageOf(cluster, spec)?.digest.at(-1)).join("");

test.each([
  ["web-1", "faa"],
  ["web-3", "aaf"],
])("%s keeps its restored files until it is replaced", (name, images) => {
  const world = new ServiceWorld();
  expect(world.drive.try(restoring(name))?.message).toContain("restored/web was removed");
  world.drive.must(command("imageAdded", { image: sampleImage("restored/web", "f") }));
  world.drive.must(restoring(name));
  expect(world.drive.try(restoring(name, 1))?.message).toContain("only a new service");
  world.settle();
  expect(imagesOf(world)).toBe(images);

  const ids = world.containers.map(({ id }) => id);
  world.apply(webSpec("a", { template: { priority: 1 } }));
  world.settle();
  expect(world.containers.map(({ id, serviceRevision }) => [id, serviceRevision])).toEqual(
    ids.map((id) => [id, 2]),
  );
  expect(imagesOf(world)).toBe(images);

  world.apply(webSpec("b"));
  world.settle();
  expect([world.summary, imagesOf(world)]).toEqual(["web-1:b web-2:b web-3:b", "aaa"]);
});

test("the first series stays, and a failure is a warning until the definitions are stored", () => {
  const { cluster, drive } = new ServiceWorld();
  drive.must(command("definitionsNoted", { series: "first", error: "the disk is full", takenOver: [] }));
  expect(definitionsWarnings(cluster)).toEqual([
    "the last backup of the definitions failed: the disk is full",
  ]);
  drive.must(command("definitionsNoted", { series: "second", error: "", takenOver: ["lost"] }));
  expect(cluster.state.definitions).toMatchObject({ series: "first", error: "", takenOver: ["lost"] });
  expect(definitionsWarnings(cluster)).toEqual([]);
});

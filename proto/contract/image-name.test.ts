import { expect, test } from "vitest";
import { imageCalled, isImageName } from "./image-name.ts";

const PINNED = `@sha256:${"a".repeat(64)}`;

/** An image is "NAME" or "NAME of PROJECT". Later ones were imported later. */
test.for<[images: string[], given: string, found: string | undefined]>([
  [["redis"], "redis:latest", "redis"],
  [["redis"], "docker.io/library/redis", "redis"],
  [["redis:7"], "index.docker.io/redis:7", "redis:7"],
  [["docker.io/library/redis:latest"], "redis", "docker.io/library/redis:latest"],
  [["docker.io/grafana/loki"], "grafana/loki:latest", "docker.io/grafana/loki"],
  [["localhost:5000/app:latest"], "localhost:5000/app", "localhost:5000/app:latest"],
  [["minio/minio:release.1"], "minio/minio:RELEASE.1", "minio/minio:release.1"],
  [[`redis:7${PINNED}`], `redis${PINNED}`, `redis:7${PINNED}`],
  [["redis", "redis:latest"], "redis", "redis"],
  [["redis:latest", "redis"], "redis:latest", "redis:latest"],
  [["redis", "redis:latest"], "library/redis", "redis:latest"],
  [["redis:7"], "redis", undefined],
  [["app:RC1"], "app:rc1", undefined],
  [["app:RC1", "app:rc1"], "Docker.io/app:RC1", "app:RC1"],
  [["shop/app:rc1 of shop"], "app:RC1", "shop/app:rc1"],
  [["redis"], `redis${PINNED}`, undefined],
  [["quay.io/library/redis", "quay.io/redis"], "redis", undefined],
  [["shop/redis of shop", "redis"], "redis", "shop/redis"],
  [["shop/redis:latest of shop", "docker.io/redis"], "redis", "shop/redis:latest"],
  [["shop/redis:latest of shop", "redis"], "redis", "redis"],
  [["blog/app of blog"], "blog/app:latest", "blog/app"],
  [["blog/app of blog"], "docker.io/blog/app", undefined],
  [["library/redis of library"], "redis", undefined],
  [["redis:latest of blog"], "redis", "redis:latest"],
  [["docker.io/redis", "redis:latest of blog"], "redis", "docker.io/redis"],
])("among %j, the project shop's %s is %s", ([images, given, found]) => {
  const all = images.map((text, importedAtMs) => {
    const [name = "", project] = text.split(" of ");
    return { name, project, importedAtMs };
  });
  expect(imageCalled(all, given, ["shop"])?.name).toBe(found);
});

test("only a tag may have capitals", () => {
  const valid = ["app:RC1", `host:5000/app:RC1${PINNED}`];
  expect([...valid, "App:1", "host:5000/App", "app@sha256:A", "app:\u212a"].filter(isImageName)).toEqual(
    valid,
  );
});

import { expect, test } from "vitest";

import { ContainerSpec } from "../gen/godwit/v1/spec.ts";
import { mountOfPath } from "./volumes.ts";

const [root, data] = [
  { name: "root", path: "/" },
  { name: "data", path: "/data" },
];

test.each([
  [{ volumes: [data] }, "/etc/hosts", undefined, "/etc/hosts"],
  [{ volumes: [root, data] }, "/data/a", "data", "/a"],
  [{ volumes: [{ ...data, subpath: "a/b" }] }, "/data/c", "data", "/a/b/c"],
  [{ volumes: [root, data] }, "/database", "root", "/layer/database"],
  [{ volumes: [root], sandbox: { system: true } }, "/etc/hosts", "root", "/system-layer/etc/hosts"],
])("in %j, %s is in the volume %s at %s", (spec, path, name, inner) => {
  const found = mountOfPath(ContainerSpec.fromPartial(spec), path);
  expect([found.mount?.name, found.inner]).toEqual([name, inner]);
});

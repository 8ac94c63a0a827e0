import { mkdirSync, mkdtempDisposableSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";

import { expect, test } from "vitest";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AgentConfig } from "../../config.ts";
import { withHome } from "./bundle.ts";
import { homeOf } from "./home.ts";
import { boundFolder } from "./memory-mounts.ts";
import { containerPaths, volumeFolder } from "./paths.ts";

test("HOME comes from the /etc/passwd that the container sees, unless that is huge", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-home-`);
  const paths = containerPaths({ stateDir: folder.path, dataDir: folder.path } as AgentConfig, "c1");
  const tables = {
    image: `${paths.rootfs}/etc/passwd`,
    volume: `${volumeFolder(paths, 0)}/passwd`,
    config: `${boundFolder(paths)}/0`,
  };
  for (const [name, path] of Object.entries(tables)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `root:x:0:0::/root:/bin/sh\napp:x:7:7::/${name}:/bin/sh\n`);
  }
  const plain = ContainerSpec.create();
  const withVolume = ContainerSpec.create({ volumes: [{ name: "etc", path: "/etc" }] });
  const withConfig = ContainerSpec.create({ secrets: [{ name: "a", path: "/etc/passwd", bound: true }] });
  expect([0, 7, 8].map((uid) => homeOf(plain, paths, uid))).toEqual(["/root", "/image", "/"]);
  expect([withVolume, withConfig].map((spec) => homeOf(spec, paths, 7))).toEqual(["/volume", "/config"]);
  truncateSync(tables.image, 2 ** 36);
  expect(homeOf(plain, paths, 0)).toBe("/");
});

test("runc always gets a HOME, and one that is given stays", () => {
  expect([[], ["HOME="], ["HOME=/own"]].map((given) => withHome(given, "/root"))).toEqual([
    ["HOME=/root"],
    ["HOME=/root"],
    ["HOME=/own"],
  ]);
});

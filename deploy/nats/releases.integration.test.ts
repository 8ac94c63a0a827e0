/** Tests the rule on versions of nats-server, as `godwit upgrade` and the package apply it. */

import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, test } from "vitest";

import { natsStepFault, toolsIn } from "../../services/machine/package.ts";
import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { debianFile, natsVersionOf } from "../package/scripts.ts";

test.each([
  ["2.14.3", "2.14.8", ""],
  ["2.14.8", "2.14.3", ""],
  ["2.14.8", "2.15.1", ""],
  ["2.9.22", "2.10.1", ""],
  ["2.12.3", "2.14.0", ""],
  ["2.15.1", "3.0.0", ""],
  ["2.12.3", "2.15.1", "cannot skip"],
  ["2.15.1", "3.1.0", "cannot skip"],
  ["2.15.1", "2.14.8", "cannot go back"],
  ["2.10.1", "2.9.22", "cannot go back"],
  ["3.0.0", "2.15.1", "cannot go back"],
])("from nats-server %s to %s: %j", async (from, to, fault) => {
  expect(await natsStepFault(from, to)).toEqual(fault === "" ? undefined : expect.stringContaining(fault));
});

test.each([
  ["", 0],
  ["2.10.27", 0],
  ["2.12.3", 1],
  ["2.14.5", 1],
  ["2.14.6", 2],
  ["2.14.11", 3],
  ["2.15.0", 2],
  ["2.15.3", 2],
  ["2.15.4", 3],
  ["3.0.0", 3],
])("nats-server %j has the durability %i", async (version, level) => {
  const words = ["-c", '. "$0"; nats_durability "$1"', `${import.meta.dirname}/releases.sh`, version];
  expect((await mustRun("sh", words)).stdout).toBe(`${level}\n`);
});

test("the package refuses a step only on a machine with data of nats-server", async () => {
  using root = mkdtempDisposableSync(`${tmpdir()}/godwit-preinst-`);
  const bin = `${root.path}/opt/godwit/tools/bin`;
  mkdirSync(bin, { recursive: true });
  writeFileSync(`${bin}/nats-server`, "#!/bin/sh\necho 'nats-server: v2.15.1'\n", { mode: 0o755 });
  const install = (NATS: string, GODWIT_FORCE = "") =>
    runCommand("sh", ["-c", debianFile("preinst", { NATS }), "preinst", "upgrade"], {
      environment: { DPKG_ROOT: root.path, GODWIT_FORCE },
    });
  expect(await install("2.14.8")).toMatchObject({ code: 0 });
  mkdirSync(`${root.path}/var/lib/godwit-nats/jetstream`, { recursive: true });
  expect(await install("2.14.8")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("cannot go back"),
  });
  expect(await install("2.17.0")).toMatchObject({ code: 1, stderr: expect.stringContaining("cannot skip") });
  expect(await install(natsVersionOf(`${bin}/nats-server`))).toMatchObject({ code: 0 });
  expect(await install("2.16.0")).toMatchObject({ code: 0 });
  expect(await install("2.14.8", "1")).toMatchObject({ code: 0 });
});

test("the package replaces a release before 0.4 only if that is stopped", async () => {
  using root = mkdtempDisposableSync(`${tmpdir()}/godwit-preinst-`);
  writeFileSync(`${root.path}/systemctl`, '#!/bin/sh\n[ "$UNITS" = active ]\n', { mode: 0o755 });
  const installOver = (version: string, UNITS: string) =>
    runCommand("sh", ["-c", debianFile("preinst", {}), "preinst", "upgrade", version], {
      environment: { DPKG_ROOT: root.path, PATH: `${root.path}:/usr/bin:/bin`, UNITS },
    });
  expect(await installOver("0.3.900+16aaeab", "active")).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("Upgrade to 0.4 first"),
  });
  expect(await installOver("0.3.900+16aaeab", "inactive")).toMatchObject({ code: 0 });
  expect(await installOver("0.4.1200+889424d", "active")).toMatchObject({ code: 0 });
});

test("the versions of a package's tools are found", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-tools-`);
  const [tree, file] = [`${folder.path}/tree`, `${folder.path}/godwit.deb`];
  for (const name of ["criu-4.2-1/lib", "nats-server-2.15.1-1+b2"])
    mkdirSync(`${tree}/opt/godwit/tools/versions/${name}`, { recursive: true });
  mkdirSync(`${tree}/DEBIAN`, { mode: 0o755 });
  writeFileSync(`${tree}/DEBIAN/control`, debianFile("control", { VERSION: "1", KILOBYTES: "1", LIBC: "2" }));
  await mustRun("dpkg-deb", ["--build", tree, file]);
  expect(Object.fromEntries(await toolsIn(file))).toEqual({ criu: "4.2", "nats-server": "2.15.1" });
});

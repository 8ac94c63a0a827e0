/** Makes images of containers, hands them out and takes them in again. */

import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";

import { afterAll, beforeAll, expect, test } from "vitest";

import { mainPathOf } from "../ci/main-path.ts";
import { HIGH_ID, REDIS_IMAGE, TestCluster, until } from "./cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const SLEEP = ["--", "sleep", "9999"];
const CHANGE = String.raw`set -e; rm /bin/vi; rm -r /var; mkdir /var; cd /var
  echo text >file; chown 33:${HIGH_ID} file; chmod 4750 file; ln file twin; ln -s file link; mkfifo pipe
  echo odd >"$(printf '\377')"; echo data | dd of=sparse bs=1M seek=20; truncate -s 40M sparse`;
const DESCRIBE = `ls /bin/vi 2>&1; cd /var; stat -c '%F %u:%g %a %h %s %Y' *; cat ?; md5sum sparse twin; du -m sparse`;

test.each([
  ["plain", []],
  ["system", ["--system"]],
])("the files of a %s container survive commit, export, skopeo and import", async (name, flags) => {
  await cluster.must("run", "--node", "n1", ...flags, name, "redis", ...SLEEP);
  await cluster.sh(name, CHANGE);
  await cluster.must("commit", "--cmd", "sleep", "--cmd", "9999", name, `${name}:1`);
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-export-`);
  await cluster.must("image", "export", `${name}:1`, `${folder.path}/out.tar`);
  // Docker and podman apply the owner and mode of a hard link to its file.
  const list = `tar xf out.tar; for blob in blobs/*/*; do tar tvf $blob --numeric-owner 2>&1; done; true`;
  expect(execFileSync("sh", ["-c", list], { cwd: folder.path }).toString()).toMatch(
    new RegExp(`^hrwsr-x--- 33/${HIGH_ID} `, "m"),
  );
  const form = name === "plain" ? "docker-archive" : "oci-archive";
  execFileSync("skopeo", [
    "copy",
    "--dest-compress-format=zstd",
    `${form}:${folder.path}/out.tar`,
    `oci:${folder.path}/layout`,
  ]);
  await cluster.must("image", "import", `${name}:2`, `${folder.path}/layout`);
  await cluster.must("run", "--node", "n2", `${name}-again`, `${name}:2`);
  expect(await cluster.sh(`${name}-again`, DESCRIBE)).toBe(await cluster.sh(name, DESCRIBE));
  expect(await cluster.container(name)).toMatchObject({ state: "running", restarts: 0 });
  expect(readdirSync(`${cluster.dev.node("n1").dataDir}/snapshots`)).toEqual([]);
});

test("a clone has the files of one moment, and an identity of its own", mainPathOf("images"), async () => {
  // Copying the large file takes long enough for the two others to drift apart.
  const writer =
    "[ -e /a ] && exec sleep 9999; yes | head -c 30000000 >/m; while :; do echo >>/a; echo >>/z; done";
  await cluster.must(
    "run",
    "--node",
    "n1",
    "--cpus",
    "0.2",
    "-e",
    "A=1",
    "busy",
    "redis",
    "--",
    "sh",
    "-c",
    writer,
  );
  await until("it to write", () => cluster.sh("busy", "ls /z"));
  expect((await cluster.cli(["clone", "busy", "busy"])).stderr).toContain("already exists");
  expect(await cluster.must("clone", "busy", "copy", "--node", "n2")).toMatch(/^copy running on n2/);
  expect(await cluster.sh("copy", "echo $(($(wc -c </a) - $(wc -c </z))) $A $(cat /etc/hostname)")).toMatch(
    /^[01] 1 copy\n$/,
  );
  expect(await cluster.sh("copy", "cat /etc/machine-id")).not.toBe(
    await cluster.sh("busy", "cat /etc/machine-id"),
  );

  await cluster.must("update", "busy", "--blackout-budget", "1ms");
  await cluster.sh("busy", "yes | head -c 30000000 >>/a");
  expect((await cluster.cli(["commit", "busy", "late"])).stderr).toContain("frozen for more than 1 ms");
  expect(await cluster.sh("busy", "echo thawed")).toBe("thawed\n");
  await cluster.must("rm", "-f", "busy", "copy");
});

test("a container that keeps ending can be committed, and prune removes the image only when told to", async () => {
  await cluster.must("run", "--detach", "crashing", "redis", "--", "sh", "-c", "echo why >/clue; exit 1");
  await until("a restart", async () => (await cluster.container("crashing")).restarts > 1);
  await cluster.must("commit", "crashing", "wreck");
  await cluster.must("run", "examiner", "wreck", ...SLEEP);
  expect(await cluster.sh("examiner", "cat /clue")).toBe("why\n");
  expect(await cluster.must("image", "prune", "--yes")).not.toContain("wreck");
  await cluster.must("rm", "-f", "examiner");
  expect(await cluster.must("image", "prune")).toMatch(/^wreck is unused/);
  expect(await cluster.must("image", "prune", "--yes")).toMatch(/^wreck removed/);
  await cluster.must("rm", "-f", "crashing");
});

test("the squashfs of an Incus image runs, and its other file is refused with a hint", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-squashfs-`);
  const make = `tar2sqfs -q -c lz4 rootfs.squashfs <"$0"; echo >metadata.yaml; tar cJf incus.tar.xz metadata.yaml`;
  execFileSync("sh", ["-ec", make, REDIS_IMAGE], { cwd: folder.path });
  expect((await cluster.cli(["image", "import", "half", `${folder.path}/incus.tar.xz`])).stderr).toContain(
    "its other file",
  );
  await cluster.must("image", "import", "squashed", `${folder.path}/rootfs.squashfs`);
  await cluster.must("run", "unsquashed", "squashed", ...SLEEP);
  expect(await cluster.sh("unsquashed", "stat -c %a / /tmp; redis-cli --version")).toMatch(
    /^755\n1777\nredis-cli/,
  );
});

/** Some of the scripts of test/compose against Docker's recorded answers, and what Docker has no answer to. */

import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { afterAll, beforeAll, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { unexplained } from "../compose/compare.ts";
import { godwitEngine } from "../compose/godwit.ts";
import { makeImages } from "../compose/images.ts";
import { play } from "../compose/play.ts";
import { writtenScripts } from "../compose/script.ts";
import { type MoveRow, TestCluster } from "./cluster.ts";

const stack = new AsyncDisposableStack();
let cluster: TestCluster;
let folder: string;
beforeAll(async () => {
  folder = stack.use(mkdtempDisposableSync(`${tmpdir()}/godwit-compose-`)).path;
  cluster = stack.use(await TestCluster.borrow());
  for (const [name, path] of Object.entries(await makeImages(folder)))
    await cluster.must("image", "import", name, path);
});
afterAll(() => stack.disposeAsync());

test.concurrent.each(["rename", "one-shot", "order", "folder-over-image"])(
  "the script %s shows what it does in Docker",
  async (name) => {
    const steps = writtenScripts()[name] ?? [];
    expect(unexplained(name, steps, await play(godwitEngine(cluster), name, steps, folder))).toEqual([]);
  },
);

const SLEEPER = "command: [sleep, '9999'], stop_signal: SIGKILL, deploy: {update_config: {monitor: 1ms}}";

test.concurrent(
  "files are carried into an image's VOLUME, and nested mounts move and take edits",
  async () => {
    const write = (name: string, text: string): void => writeFileSync(`${folder}/site/${name}`, text);
    const apply = (keys: string, image = "store"): Promise<string> => {
      write(
        "compose.yaml",
        `{services: {web: {image: ${image}, ${SLEEPER}, ${keys}}}, networks: {edge: {external: true}}}`,
      );
      return cluster.must("apply", `${folder}/site`);
    };
    const sh = (script: string): Promise<string> => cluster.sh("web.site", script);
    mkdirSync(`${folder}/site/theme`, { recursive: true });
    for (const name of ["theme/look", "settings"]) write(name, "first\n");
    await cluster.must(..."network create edge --project proxy".split(" "));
    await cluster.must(
      ..."run --project proxy --network edge --stop-signal KILL proxy plain -- sleep 9999".split(" "),
    );
    await apply("init: false", "plain");
    await sh("cp -a /seeded /store; echo upload >/store/upload");

    const keys = `x-godwit: {sleepAfter: 1h}, networks: [edge], group_add: [staff], extra_hosts: ["far:192.0.2.1"], tmpfs: ["/store/cache:mode=750,uid=7,noexec"],
    volumes: [./theme:/store/theme, "./settings:/store/settings:ro"]`;
    expect(await apply(keys)).toContain("+ volume web-1-store.site: new, with what web-1.site has at /store");
    await sh("echo cached >/store/cache/page");
    const to = (await cluster.container("web-1.site")).node === "n1" ? "n2" : "n1";
    expect(await cluster.json<MoveRow>("move", "web-1.site", to)).toMatchObject({
      state: "finished",
      verified: true,
    });
    await cluster.must("sleep", "web-1.site");
    write("theme/look", "second\n");
    expect(await apply(keys)).toContain("~ ./look");
    const seen =
      await sh(`cd /store; cat file upload cache/page theme/look; stat -c %a:%u cache; id -G; grep -c far /etc/hosts
    touch settings || nslookup -type=a proxy 127.0.0.11 | grep -c ^Name`);
    expect(seen.split("\n")).toEqual([
      "of-the-image",
      "upload",
      "cached",
      "second",
      "750:7",
      "0 50",
      "1",
      "1",
      "",
    ]);
    expect(await cluster.sh("proxy", "nslookup -type=a web 127.0.0.11")).toContain("10.79.");
    const overTcp = String.raw`printf '\0\25\0\1\1\0\0\1\0\0\0\0\0\0\3web\0\0\1\0\1' | timeout 30 nc 127.0.0.11 53`;
    expect(await cluster.sh("proxy", overTcp)).toContain("web");
    expect(await cluster.cli(["network", "share", "--end", "edge", "site"])).toMatchObject({ code: 3 });
    await cluster.must("down", "site", "--volumes");
  },
);

longTest(
  "a config that becomes a volume has the last write of any replica, also after a refusal",
  async () => {
    mkdirSync(`${folder}/old`);
    writeFileSync(`${folder}/old/state`, "first\n");
    const command = `[sh, -c, "trap 'cat /dev/shm/last >>/etc/state; exit' TERM; sleep 9999 & wait"]`;
    const apply = (mount: string, rest = "") => {
      const web = `image: plain, command: ${command}, deploy: {replicas: 2, update_config: {monitor: 1ms}}, ${mount}`;
      writeFileSync(`${folder}/old/compose.yaml`, `{services: {web: {${web}}}, ${rest}}`);
      return cluster.cli(["apply", `${folder}/old`]);
    };
    const asConfig = [
      "configs: [{source: state, target: /etc/state}]",
      "configs: {state: {file: state}}",
    ] as const;
    expect(await apply(...asConfig)).toMatchObject({ code: 0 });
    for (const number of [1, 2]) await cluster.sh(`web-${number}.old`, `echo stop ${number} >/dev/shm/last`);
    expect((await apply("volumes: [./state:/etc/state]")).stderr).toContain(
      "both web-1.old:/etc/state and web-2.old:/etc/state have changed",
    );
    for (const name of ["web-1.old", "web-2.old"]) await cluster.must("start", name);
    await cluster.sh("web-1.old", "echo first >/etc/state");
    await cluster.sh("web-2.old", "echo again >/dev/shm/last");
    await cluster.must("sleep", "web-2.old");
    expect(await apply("volumes: [./state:/etc/state]")).toMatchObject({ code: 0 });
    expect(await cluster.sh("web-1.old", "cat /etc/state")).toBe("first\nstop 2\nagain\n");
    await cluster.must("down", "old", "--volumes");
  },
  240_000,
);

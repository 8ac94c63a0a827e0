/** Tests the agent's readers on processes and files that make themselves hard to read. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, renameSync, symlinkSync, writeFileSync } from "node:fs";

import { expect, onTestFinished, test } from "vitest";

import { SourceFile } from "../proto/gen/godwit/v1/source.ts";
import { innerId, readText } from "../shared/linux/proc.ts";
import { testIf } from "../test/ci/test-if.ts";
import { findUnsettled } from "./criu/forking.ts";
import { noteSystemV } from "./criu/system-v.ts";
import { ProcessMemory } from "./memory/process-memory.ts";
import { digestFiles } from "./migration/verify/file-digests.ts";
import { Listing } from "./native/listing.ts";
import { openRegular, readInside } from "./native/read-inside.ts";
import { packLayer } from "./runtime/layer/pack.ts";
import type { EntryStamp } from "./runtime/layer/stamp.ts";
import { gather, temporaryFolder } from "./runtime/layer/testing/tree.ts";
import { inspectFiles } from "./volumes/edit-files.ts";

const { signal } = new AbortController();

async function newFolder(): Promise<string> {
  const folder = await temporaryFolder();
  onTestFinished(async () => await folder[Symbol.asyncDispose]());
  return folder.path;
}

/** Runs Python as the first process of new namespaces, and returns its pid once it has run the script. */
async function contained(script: string): Promise<number> {
  const whole = `import ctypes, fcntl, signal, struct, time\nlibc = ctypes.CDLL(None)\n${script}\nprint(); time.sleep(600)`;
  const child = spawn("unshare", ["-ipf", "--mount-proc", "--kill-child", "python3", "-uc", whole], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "readable");
  expect(child.stdout.read(), "the script has failed").not.toBeNull();
  return parseInt(readText(`/proc/${child.pid}/task/${child.pid}/children`), 10);
}

const leasing = (file: string, handler: string): Promise<number> =>
  contained(
    `f = open("${file}", "w"); signal.signal(signal.SIGIO, ${handler}); fcntl.fcntl(f, fcntl.F_SETLEASE, fcntl.F_WRLCK)`,
  );

test("a process's name does not change its number", async () => {
  const pid = await contained(String.raw`libc.prctl(15, b"\rNSpid:\t7\t7")`);
  using memory = ProcessMemory.open(pid);
  expect([innerId(pid, pid), memory?.innerPid]).toEqual([1, 1]);
});

test("what a container has mounted over its /proc is not read", async () => {
  const file = `${await newFolder()}/stat`;
  writeFileSync(file, "1 (exiting) R 0 0 0 0 0 4");
  const pid = await contained(`assert libc.mount(b"${file}", b"/proc/1/stat", None, 4096, None) == 0`);
  expect(findUnsettled(pid).ending).toBe(false);
});

test("an exit code is found through the container's own /proc", async () => {
  const pid = await contained("libc.fork() or libc._exit(200)");
  await expect.poll(() => [...findUnsettled(pid).exitCodes.values()]).toEqual([200]);
});

test("no reader waits for a lease that is not given up", async () => {
  const folder = await newFolder();
  await leasing(`${folder}/passwd`, "signal.SIG_IGN");
  expect(() => readInside(folder, "/passwd", 100)).toThrow(/holds a lease/);
  await expect(digestFiles([{ folder, place: "" }], signal)).rejects.toThrow(/holds a lease/);
  await expect(gather(packLayer(folder, "all", { signal, tolerateVanished: true }))).rejects.toThrow(
    /holds a lease/,
  );
  await expect(inspectFiles(folder, [SourceFile.create({ path: Buffer.from("passwd") })])).rejects.toThrow(
    /holds a lease/,
  );
});

test("a volume's file is read once its lease is given up", async () => {
  const folder = await newFolder();
  await leasing(`${folder}/file`, "lambda *_: f.close()");
  const wanted = [SourceFile.create({ path: Buffer.from("file") })];
  expect(await inspectFiles(folder, wanted)).toEqual(await inspectFiles(folder, wanted));
});

test("nothing is packed from behind a link that has taken a folder's place", async () => {
  const [layer, outside] = [await newFolder(), await newFolder()];
  mkdirSync(`${layer}/top/folder`, { recursive: true });
  const options = { signal, tolerateVanished: true, sent: new Map<string, EntryStamp>() };
  await gather(packLayer(layer, "all", options));
  mkdirSync(`${outside}/folder/foreign`, { recursive: true });
  symlinkSync("foreign", `${outside}/folder/link`);
  renameSync(`${layer}/top`, `${layer}/former`);
  symlinkSync(outside, `${layer}/top`);
  const tar = await gather(packLayer(layer, ["top/folder/foreign", "top/folder/link"], options));
  expect(tar.includes("foreign")).toBe(false);
});

test("a device is not opened in a file's place", () => {
  expect(openRegular(Buffer.from("/dev/null"))).toBeUndefined();
});

testIf(new Listing("threads", ["pid"]).isAvailable, "this kernel lacks BPF or BTF")(
  "too many semaphores with SEM_UNDO are refused",
  async () => {
    const pid = await contained(
      `for _ in range(3): assert libc.semop(libc.semget(0, 22_000, 0o600), struct.pack("Hhh", 0, 1, 0x1000), 1) == 0`,
    );
    expect(() => noteSystemV(pid, [pid])).toThrow(/SEM_UNDO on sets of more than/);
  },
);

test("a few files with long paths are refused before they fill the heap", async () => {
  const layer = await newFolder();
  const deep = layer + `/${"x".repeat(250)}`.repeat(15);
  mkdirSync(deep, { recursive: true });
  for (let at = 0; at < 3_000; at += 1) writeFileSync(`${deep}/${at}`, "");
  const script = `import { scanLayer } from "${import.meta.dirname}/runtime/layer/scan.ts"; await scanLayer("${layer}", new AbortController().signal)`;
  const smallHeap = ["--max-old-space-size=48", "--max-semi-space-size=1"];
  expect(spawnSync(process.execPath, [...smallHeap, "-e", script]).stderr.toString()).toMatch(
    /too many files/,
  );
});

import { spawn } from "node:child_process";
import { once } from "node:events";

import { expect, onTestFinished, test } from "vitest";

import { readText } from "../../shared/linux/proc.ts";
import { sharedMappingsIn, sharedMappingsOf } from "./shared-mappings.ts";

test("the shared mappings of files are found in the text", () => {
  const maps = [
    "00400000-00401000 rw-s 00000000 00:2a 1234               /data/my db\\012x",
    "7f01-7f02 r--s 00000000 00:2a 1235                       /data/read only",
    "7f00-7f01 rw-p 00000000 00:2a 1236                       /usr/lib/libc.so",
    "7f02-7f03 rw-s 00000000 00:2a 77                         /data/other name (deleted)",
    "7f00-7f01 rw-p 00000000 00:00 0                          [heap]",
    "",
  ].join("\n");
  expect(sharedMappingsIn(maps)).toEqual(["400000-401000", "7f01-7f02", "7f02-7f03"]);
});

test("the kernel names the same mappings as the text, and none of a process that has ended", async () => {
  const script = `import mmap, sys
program = open(sys.executable)
kept = [mmap.mmap(-1, 4096), mmap.mmap(program.fileno(), 4096, prot=mmap.PROT_READ), mmap.mmap(-1, 4096, mmap.MAP_PRIVATE)]
print(flush=True); input()`;
  const child = spawn("python3", ["-c", script]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  const { pid = 0 } = child;
  const names = sharedMappingsIn(readText(`/proc/${pid}/maps`));
  expect(names.length).toBeGreaterThanOrEqual(2);
  expect(sharedMappingsOf(pid)).toEqual(names.map((name) => `/proc/${pid}/map_files/${name}`));
  child.kill("SIGKILL");
  await once(child, "exit");
  expect(sharedMappingsOf(pid)).toEqual([]);
});

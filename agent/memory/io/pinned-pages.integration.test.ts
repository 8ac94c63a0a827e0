import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

import { expect, test } from "vitest";

import { aioStateOf, usesAio } from "./aio.ts";
import { pinnedWritesEnded } from "./pinned-pages.ts";

const { signal } = new AbortController();

/** A request that polls a pipe stays in flight until the test says "write". */
const PROGRAM = `
import ctypes, os, struct, sys, threading
libc = ctypes.CDLL(None)
silent, other_end = os.pipe()
request = ctypes.create_string_buffer(struct.pack("QIIHhIQ", 0, 0, 0, 5, 0, silent, 1), 64)
def compute():
    while True: pass
for line in sys.stdin:
    if line == "setup\\n": assert libc.syscall(206, 8, ctypes.byref(context := ctypes.c_ulong())) == 0
    if line == "submit\\n": assert libc.syscall(209, context, 1, ctypes.byref(ctypes.pointer(request))) == 1
    if line == "write\\n": os.write(other_end, b"x")
    if line == "compute\\n": threading.Thread(target=compute, daemon=True).start()
    print(flush=True)
`;

function start(owned: DisposableStack): { pid: number; say: (word: string) => Promise<unknown> } {
  const child = owned.use(spawn("python3", ["-c", PROGRAM], { stdio: ["pipe", "pipe", "inherit"] }));
  const lines = createInterface({ input: child.stdout });
  const say = (word: string): Promise<unknown> => {
    child.stdin.write(`${word}\n`);
    return once(lines, "line");
  };
  return { pid: child.pid ?? 0, say };
}

test("a request of AIO counts from its submission until it has completed", async () => {
  using owned = new DisposableStack();
  const { pid, say } = start(owned);
  await say("nothing");
  expect(usesAio(pid)).toBe(false);
  await say("setup");
  await say("setup");
  expect([usesAio(pid), aioStateOf(pid)]).toEqual([true, { isIdle: true, polls: false }]);
  await say("submit");
  expect(aioStateOf(pid)).toEqual({ isIdle: false, polls: true });
  expect(await pinnedWritesEnded([pid], signal)).toBe(false);
  await say("write");
  // The program never collects the result, which must not matter.
  await expect.poll(() => pinnedWritesEnded([pid], signal)).toBe(true);
  expect(aioStateOf(pid)).toEqual({ isIdle: true, polls: false });
});

test("threads that only compute, or wait for a pipe, have no pinned pages", async () => {
  using owned = new DisposableStack();
  const { pid, say } = start(owned);
  await say("compute");
  await expect.poll(() => pinnedWritesEnded([pid], signal)).toBe(true);
});

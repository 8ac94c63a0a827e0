import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";

import { afterAll, expect, test } from "vitest";

import { CAPABILITIES_NEEDING_FILTER } from "../../../proto/contract/sandbox.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { testIf } from "../../../test/ci/test-if.ts";
import { SeccompProgram } from "../../migration/admission/seccomp-program.ts";
import { ALLOW_LIST, I386, X86_64 } from "./allow-list.ts";
import { seccompProfile } from "./confinement.ts";
import { confinerOf } from "./confiner.ts";

const { EAFNOSUPPORT, EFAULT, ENOSYS } = constants.errno;
const [AF_UNIX, AF_VSOCK, SOCK_STREAM, NO_TYPE, LAST_KNOWN] = [1, 40, 1, 15, 469];
const folder = mkdtempDisposableSync(`${tmpdir()}/godwit-allow-list-`);
const PROGRAM = `${folder.path}/calls`;
execFileSync("gcc", ["-no-pie", "-o", PROGRAM, `${import.meta.dirname}/testing/calls.c`], {
  timeout: 60_000,
});
afterAll(() => folder.remove());

function errorOf(...call: [bits: number, number: number, first: number, second: number]): number {
  const [program = "", ...words] = confinerOf(ContainerSpec.fromPartial({ sandbox: { isolated: true } }));
  return Number(execFileSync(program, [...words, PROGRAM, ...call.map(String)], { timeout: 10_000 }));
}

/** With this type the kernel itself says EINVAL, and loads no module. */
const familiesOf = (bits: number, call: number): number[] =>
  [...Array(46).keys()].filter((family) => errorOf(bits, call, family, NO_TYPE) !== EAFNOSUPPORT);

test("the filter is the one that running containers and stored dumps have", () => {
  expect(hash("sha256", ALLOW_LIST)).toBe("90bd30a504e43dda6e3ba5a45467874b8330ad79afe76016824091cfc1ee12bb");
});

test.each([
  ["64", X86_64, ["syslog"]],
  ["32", I386, ["syslog", "clock_settime64", "clock_adjtime64"]],
])("the calls of unistd_%s.h pass, and no later ones or those of x32", (bits, architecture, denied) => {
  const program = new SeccompProgram(ALLOW_LIST);
  const denies = (number: number): boolean => program.denies({ architecture, number });
  const header = readFileSync(`/usr/include/x86_64-linux-gnu/asm/unistd_${bits}.h`, "utf8");
  const calls = [...header.matchAll(/__NR_(?!open_tree_attr)(\w+) (\d+)/g)].filter(
    ([, , number]) => Number(number) <= LAST_KNOWN,
  );
  expect(calls.filter(([, , number]) => denies(Number(number))).map(([, name]) => name)).toEqual(denied);
  const others = [...Array(1024).keys()].flatMap((at) => [LAST_KNOWN + 1 + at, 2 ** 30 + at, 2 ** 31 + at]);
  expect([390, 467, ...others].filter((number) => !denies(number))).toEqual([]);
});

test("the kernel makes sockets of known families only, whatever the argument's upper half is", () => {
  for (const call of [41, 53]) {
    expect(familiesOf(64, call)).toEqual([1, 2, 10, 16, 17]);
    expect(errorOf(64, call, 2 ** 32 + AF_UNIX, SOCK_STREAM)).toBe(0);
    expect(errorOf(64, call, 2 ** 32 + AF_VSOCK, NO_TYPE)).toBe(EAFNOSUPPORT);
  }
  expect(errorOf(64, 103, 0, 0)).toBe(ENOSYS);
});

testIf(spawnSync(PROGRAM, ["32", "20", "0", "0"]).status === 0, "this kernel has no calls of i386")(
  "i386 has the same families, and its socketcall makes no socket",
  () => {
    for (const call of [359, 360]) expect(familiesOf(32, call)).toEqual([1, 2, 10, 16, 17]);
    expect([1, 2, 8].map((operation) => errorOf(32, 102, operation, 0))).toEqual([ENOSYS, EFAULT, ENOSYS]);
  },
);

test.each(CAPABILITIES_NEEDING_FILTER)(
  "a container with %s gets no call that is newer than its profile",
  (name) => {
    const [, filter = ""] = confinerOf(ContainerSpec.fromPartial({ sandbox: { capAdd: [name] } }));
    const program = new SeccompProgram(Buffer.from(filter, "hex"));
    const deniedAmong = (architecture: number, numbers: number[]): number[] =>
      numbers.filter((number) => program.denies({ architecture, number }));
    const newer = [467, LAST_KNOWN + 1, 2 ** 30 + 467];
    expect(deniedAmong(X86_64, [...Array(337).keys(), 466, 468, ...newer])).toEqual(newer);
    expect(deniedAmong(I386, [...Array(387).keys(), 404, 405, ...newer])).toEqual([404, 405, ...newer]);
  },
);

test("adjtimex is denied where it could set the host's clock", () => {
  const isDenied = (capAdd: string[]): boolean =>
    JSON.stringify(seccompProfile(ContainerSpec.fromPartial({ sandbox: { capAdd } }))).includes('"adjtimex"');
  expect([[], ["SYS_TIME"]].map(isDenied)).toEqual([false, true]);
});

import { describe, expect, test } from "vitest";
import { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { Platform } from "../../proto/gen/godwit/v1/spec.ts";
import { unfitFor } from "./checkpoint-fit.ts";
import { hostDifferences, isAlike, missingFeatures } from "./host-match.ts";

const info = (name: string, rest: Partial<NodeInfo> = {}): NodeInfo =>
  NodeInfo.fromPartial({
    name,
    arch: "x64",
    kernel: "6.1.0",
    criuVersion: "4.2.1",
    cpuFlags: ["fpu", "sse2", "avx2"],
    ...rest,
  });

const on = (rest: Partial<Platform> = {}): Partial<NodeInfo> => ({
  platform: {
    xsaveBytes: 2440,
    xsaveLayout: "2@576 9@2432",
    possibleCpus: 8,
    vdsoOutline: "a",
    vdsoFunctions: "a",
    ...rest,
  },
});
const UNREPORTED = { platform: Platform.create() };
const AVX512 = { cpuFlags: ["fpu", "sse2", "avx2", "avx512f"] };

describe("what differs between two hosts", () => {
  test.each<[string, Partial<NodeInfo>, Partial<NodeInfo>, RegExp | undefined]>([
    ["nothing", {}, {}, undefined],
    ["more instructions", on(), { ...on(), cpuFlags: ["fpu", "sse2", "avx2", "sha_ni"] }, undefined],
    ["more registers", on(), { ...on(), ...AVX512 }, /n2 has more registers \(avx512f\).*--mode cold/],
    ["more registers, between earlier agents", UNREPORTED, { ...UNREPORTED, ...AVX512 }, /more registers/],
    ["more registers, in entries of an earlier scheduler", {}, AVX512, undefined],
    [
      "a larger XSAVE area",
      on(),
      on({ xsaveBytes: 2696 }),
      /n2 has an XSAVE area of 2696 bytes instead of 2440/,
    ],
    ["a smaller XSAVE area", on(), on({ xsaveBytes: 832 }), /832 bytes instead of 2440/],
    ["the layout of the XSAVE area", on(), on({ xsaveLayout: "2@576 9@2432 19@960" }), /another layout/],
    ["an earlier agent on the target", on(), UNREPORTED, undefined],
    ["an earlier agent on the source", UNREPORTED, on(), undefined],
    ["a vDSO that CRIU redirects", on(), on({ vdsoOutline: "b", vdsoFunctions: "b" }), undefined],
    ["a vDSO that CRIU takes for the same", on(), on({ vdsoFunctions: "b" }), /vDSO differs/],
    ["the number of CPUs", on(), on({ possibleCpus: 128 }), undefined],
    ["an older CPU", {}, { cpuFlags: ["fpu", "sse2"] }, /CPU of node n2 lacks avx2,.*on n1/],
    [
      "many missing CPU flags",
      { cpuFlags: ["avx512f", "avx512bw", "avx512cd", "avx512dq", "avx512vl", "amx_tile", "sha_ni"] },
      { cpuFlags: [] },
      /lacks avx512f, avx512bw, avx512cd, avx512dq, avx512vl and 2 more,/,
    ],
    [
      "CPU flags that only the kernel sets",
      { cpuFlags: ["sse2", "constant_tsc", "pti", "hypervisor", "vmx"] },
      { cpuFlags: ["sse2"] },
      undefined,
    ],
    [
      "another architecture",
      {},
      { arch: "arm64", cpuFlags: [] },
      /another architecture: arm64, not x64 like n1/,
    ],
    [
      "an older CRIU",
      {},
      { criuVersion: "4.1.1" },
      /n2 has CRIU 4.1.1, but n1 has 4.2.1, and dumps go only to the same or a newer release/,
    ],
    ["a newer CRIU", { criuVersion: "4.1.1" }, {}, undefined],
    ["a kernel that CRIU cannot use", {}, { checkpointFault: "kcmp is not supported" }, /n2 .*kcmp is not/],
    ["the same on the source", { checkpointFault: "no /proc/self/map_files" }, {}, /n1 .*map_files/],
  ])("%s", (_, from, to, expected) => {
    const reasons = hostDifferences(info("n1", from), info("n2", to));
    if (expected === undefined) expect(reasons).toEqual([]);
    else {
      expect(reasons).toHaveLength(1);
      expect(reasons[0]).toMatch(expected);
      expect(isAlike(info("n1", from), info("n2", to))).toBe(false);
    }
  });

  test("a checkpoint is restored only with the XSAVE area of its source", () => {
    const checkpoint = { ...info("n1", on()), source: "n1" };
    expect(unfitFor(checkpoint, info("n2", on()))).toEqual([]);
    expect(unfitFor(checkpoint, info("n2", on({ xsaveBytes: 2696 })))[0]).toMatch(/XSAVE/);
    expect(unfitFor({ ...checkpoint, platform: undefined }, info("n2", { ...on(), ...AVX512 }))[0]).toMatch(
      /more registers/,
    );
  });

  test("missing kernel features that a container needs", () => {
    expect(missingFeatures(["ipv6"], info("n2", { features: ["ipv6"] }))).toEqual([]);
    expect(missingFeatures(["ipv6"], info("n2"))[0]).toMatch(/n2 has no IPv6/);
    expect(missingFeatures(["other"], info("n2"))[0]).toMatch(/lacks other/);
  });
});

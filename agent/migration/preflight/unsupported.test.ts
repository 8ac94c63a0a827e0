import { describe, expect, test } from "vitest";

import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import {
  anonymousBlocker,
  deviceBlocker,
  mappingBlocker,
  mountBlocker,
  protocolBlocker,
  reservationBlocker,
  tlsBlocker,
} from "./unsupported.ts";

test.each<[string, string | undefined]>([
  ["anon_inode:[eventpoll]", undefined],
  ["anon_inode:[timerfd]", undefined],
  ["anon_inode:inotify", undefined],
  ["anon_inode:[pidfd]", undefined],
  ["anon_inode:[io_uring]", "io-uring"],
  ["anon_inode:[userfaultfd]", "userfaultfd"],
  ["anon_inode:[perf_event]", "perf-event"],
  ["anon_inode:bpf-prog", "bpf-prog"],
  ["anon_inode:kvm-vm", "kvm-vm"],
])("a descriptor of %s has the blocker %s", (link, kind) => {
  expect(anonymousBlocker("process 1 (x)", link)?.kind).toBe(kind);
});

test.each<[string, string | undefined]>([
  ["TCP", undefined],
  ["UDPv6", undefined],
  ["UNIX-STREAM", undefined],
  ["MPTCP", "mptcp"],
  ["MPTCPv6", "mptcp"],
  ["SCTP", "socket"],
  ["AF_VSOCK", "vsock"],
])("a socket of %s has the blocker %s", (protocol, kind) => {
  expect(protocolBlocker("process 1 (x)", protocol)?.kind).toBe(kind);
});

describe("devices", () => {
  const device = { path: "/dev/x", isBlock: false, own: true };
  test.each<[number, number, boolean, boolean, string | undefined]>([
    [1, 3, true, false, undefined], // null
    [1, 9, true, false, undefined], // urandom
    [1, 1, true, false, "device"], // mem
    [5, 0, true, false, undefined], // tty
    [5, 2, true, false, undefined], // ptmx
    [136, 4, true, false, undefined], // a pty of its own
    [136, 4, false, false, "terminal"],
    [4, 1, true, false, "terminal"],
    [10, 229, true, false, "device"], // fuse
    [195, 0, true, false, "device"],
    [1, 3, true, true, "device"], // a RAM disk
  ])("%i:%i (own %s, block %s) has the blocker %s", (major, minor, own, isBlock, kind) => {
    expect(deviceBlocker("process 1 (x)", { ...device, major, minor, own, isBlock })?.kind).toBe(kind);
  });
});

test("mounts from the host are blockers, the container's own and masked paths are not", () => {
  const mountinfo = [
    "500 1 0:50 / / rw,relatime - overlay overlay rw,lowerdir=/a",
    "501 500 0:51 / /proc rw - proc proc rw",
    "502 500 0:52 / /dev rw,nosuid - tmpfs tmpfs rw,mode=755",
    "503 502 0:53 / /dev/pts rw - devpts devpts rw",
    "504 501 0:6 /null /proc/kcore rw - devtmpfs devtmpfs rw",
    "505 501 0:51 /sys /proc/sys ro - proc proc rw",
    "506 500 8:1 /srv/my\\040data /data\\040here rw - ext4 /dev/sda1 rw",
    "507 500 0:60 / /mnt/nfs rw shared:3 - nfs4 host:/x rw",
    "508 500 0:61 /sub /run rw - tmpfs tmpfs rw",
    "",
  ].join("\n");
  const masked = new Set(["/proc/kcore", "/proc/sys"]);
  const found = parseMountinfo(mountinfo).flatMap((mount) => mountBlocker(mount, masked)?.reason ?? []);
  expect(found).toHaveLength(3);
  expect(found[0]).toMatch(/^\/data here is mounted from the host \(ext4\)/);
  expect(found[1]).toMatch(/^\/mnt\/nfs .*nfs4/);
  expect(found[2]).toMatch(/^\/run /);
});

test.each<[string, string | undefined]>([
  ["/dev/zero (deleted)", undefined],
  ["/dev/shm/area", undefined],
  ["/dev/nvidia0", "device"],
  ["/secretmem (deleted)", "secret-memory"],
  ["[uprobes]", "uprobes"],
])("a mapping of %s has the blocker %s", (path, kind) => {
  expect(mappingBlocker("process 1 (x)", path)?.kind).toBe(kind);
});

const TIB = 1024 ** 4;
test.each<[string, number, number, number, string | undefined]>([
  ["reserved address space that is never used is no blocker", 0, 8 * TIB, Infinity, undefined],
  [
    "a mapping that is too large for CRIU to count is a blocker",
    14 * TIB,
    20 * TIB,
    Infinity,
    "address-space",
  ],
  ["more reserved address space than can be searched is a blocker", 1024, 8 * TIB, TIB / 4, "address-space"],
  ["reserved address space that can be searched is no blocker", TIB / 8, TIB / 8, TIB / 4, undefined],
])("%s", (_, longestBytes, allBytes, limitBytes, kind) => {
  expect(reservationBlocker("process 1 (x)", { longestBytes, allBytes }, limitBytes)?.kind).toBe(kind);
});

test("open kernel TLS connections are a blocker, closed ones are not", () => {
  const statistics = (open: number): string =>
    `TlsCurrTxSw                     \t0\nTlsCurrRxSw                     \t${open}\nTlsTxSw                         \t7\n`;
  expect(tlsBlocker(statistics(2))).toMatchObject({ kind: "ktls" });
  expect(tlsBlocker(statistics(0))).toBeUndefined();
  expect(tlsBlocker("")).toBeUndefined();
});

test("a blocker's reason stays short for a path of any length, and still explains the problem", () => {
  const found = mappingBlocker("process 1 (x)", `/dev/${"deep/".repeat(800)}file`);
  expect(found?.reason).toMatch(
    /^process 1 \(x\) has the host's device \/dev\/deep\/.*…: other hosts do not have it/,
  );
  expect(found?.reason.length).toBeLessThan(600);
});

test("a descriptor with a long name makes a short blocker", () => {
  expect(JSON.stringify(anonymousBlocker("it", `anon_inode:[${"x".repeat(4_000)}]`)).length).toBeLessThan(
    1_000,
  );
});

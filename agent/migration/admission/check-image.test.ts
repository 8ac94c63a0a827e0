import { readdirSync, readFileSync } from "node:fs";

import { describe, expect, test } from "vitest";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { ALLOW_LIST } from "../../runtime/container/allow-list.ts";
import { checkImage, type Surroundings } from "./check-image.ts";
import { hostRules } from "./host-rules.ts";
import { readImage } from "./image.ts";
import { checkTasks } from "./tasks.ts";
import type { FileFacts } from "../../native/files.ts";
import { type Edit, editedFile } from "./testing/edited-image.ts";
import { usualConfig } from "./testing/usual-config.ts";

/** CRIU's dump of a redis that Godwit has run: process 1 with the threads 6 to 9. */
const FOLDER = `${import.meta.dirname}/fixture/redis`;
const FILES = new Map(readdirSync(FOLDER).map((name) => [name, readFileSync(`${FOLDER}/${name}`)]));
/** An empty list of open files that were deleted. */
FILES.set("remap-fpath.img", Buffer.from("1943565454391359", "hex"));

const HOST = {
  ioUring: false,
  isGuest: false,
  isIsolated: false,
  label: undefined,
  limits: { nice: 0, realtime: 0 },
};
const rules = hostRules(usualConfig(), HOST);
const USUAL: Surroundings = {
  networkKey: "extRootNetNS",
  lookAt: () => ({ isLink: false, major: 1, minor: 3 }),
  lookBelow: () => ({ isLink: false, major: 0, minor: 0 }),
};

test("raw and packet sockets are accepted from a container with CAP_NET_RAW, but no ring buffer", () => {
  const allowed = { ...rules, capabilities: new Set([...rules.capabilities, 13]) };
  const checked = (field: number[], value: number | Uint8Array) => (): void => {
    const file = editedFile(FILES.get("files.img") ?? new Uint8Array(0), { file: "files.img", field, value });
    const files = new Map<string, Uint8Array>([...FILES, ["files.img", file]]);
    checkImage(
      readImage(files.keys(), (name) => files.get(name) ?? new Uint8Array(0)),
      allowed,
      USUAL,
    );
  };
  expect(checked([4, 4], 3)).not.toThrow();
  expect(checked([6, 1], 1)).not.toThrow();
  expect(checked([6, 20], 999)).toThrow("another network namespace");
  expect(checked([6, 18], Uint8Array.of(8, 1))).toThrow("ring buffer");
});

function check(
  edits: readonly Edit[] = [],
  surroundings: Partial<Surroundings> = {},
  more: readonly string[] = [],
  own = rules,
): void {
  const files = new Map<string, Uint8Array>(FILES);
  for (const edit of edits) files.set(edit.file, editedFile(files.get(edit.file) ?? new Uint8Array(8), edit));
  const image = readImage([...files.keys(), ...more], (name) => files.get(name) ?? new Uint8Array(0));
  checkImage(image, own, { ...USUAL, ...surroundings });
}

const CAP_SYS_ADMIN = 21;
const thread = (name: number): number[] => [5, 10, name];
const core = (field: readonly number[], value: Edit["value"], tid = 1): Edit => ({
  file: `core-${tid}.img`,
  field,
  value,
});
/** Mounts that the source's runc has made: the number of the mount at /proc, and the device of its parts. */
const PROC = { mount: 451, device: 67 };
const ROOT_MOUNT = 450;
const mounts = (message: number, field: number, value: Edit["value"]): Edit => ({
  file: "mountpoints-13.img",
  message,
  field: [field],
  value,
});
const ALLOW_ALL = Uint8Array.of(0x06, 0, 0, 0, 0, 0, 0xff, 0x7f);

test("only the host's own configuration of a container lets it go without a seccomp filter", () => {
  const spec = ContainerSpec.fromPartial({ sandbox: { seccompUnconfined: true } });
  const unconfined = hostRules(usualConfig(undefined, spec), HOST);
  const withoutFilter = [core([5, 11], 0)];
  expect(() => check(withoutFilter)).toThrow("allows system calls");
  expect(() => check(withoutFilter, {}, [], unconfined)).not.toThrow();
  expect(() => check([core([5, 11], 2, 8)], {}, [], unconfined)).toThrow("besides the one they share");
});

describe("the filters of an isolated container", () => {
  const image = readImage(FILES.keys(), (name) => FILES.get(name) ?? new Uint8Array(0));
  const usual = Buffer.from(image.seccomp.get("")?.[0]?.filters[0]?.program ?? []);
  const checked =
    (programs: Uint8Array[], isGuest = false) =>
    (): void => {
      const edit = core([5, 12], programs.length - 1);
      const edited = readImage(FILES.keys(), (name) => {
        const file = FILES.get(name) ?? new Uint8Array(0);
        return name === edit.file ? editedFile(file, edit) : file;
      });
      const filters = programs.map((program, at) => ({
        program,
        flags: 1,
        previous: at === 0 ? undefined : at - 1,
      }));
      checkTasks(
        { ...edited, seccomp: new Map([["", [{ filters }]]]) },
        { ...rules, hasUserNamespace: true, isIsolated: true, isGuest },
      );
    };

  test("are both the allow-list and the usual one", () => {
    expect(checked([ALLOW_LIST, usual])).not.toThrow();
    expect(checked([usual, ALLOW_LIST, ALLOW_ALL])).not.toThrow();
    for (const programs of [[usual], [ALLOW_LIST], [Buffer.concat([ALLOW_ALL, ALLOW_LIST]), usual]])
      expect(checked(programs)).toThrow("allows system calls");
  });

  test("may allow reboot only in a system container", () => {
    const ifX64 = Buffer.from("2000000004000000150000033e0000c0", "hex");
    const ifReboot = Buffer.from("200000000000000015000001a9000000", "hex");
    const programs = [ALLOW_LIST, Buffer.concat([ifX64, ifReboot, ALLOW_ALL, usual])];
    expect(checked(programs)).toThrow("allows system calls");
    expect(checked(programs, true)).not.toThrow();
  });
});

test("a dump of an ordinary container is accepted", () => {
  expect(() => check()).not.toThrow();
});

test("a dump without a user namespace is refused for a system container", () => {
  const image = readImage(FILES.keys(), (name) => FILES.get(name) ?? new Uint8Array(0));
  expect(() => checkImage(image, { ...rules, hasUserNamespace: true }, USUAL)).toThrow(
    "the host's user namespace",
  );
});

describe("a dump is refused, with the reason, for", () => {
  test.each<[string, RegExp, Edit]>([
    [
      "one more permitted capability",
      /thread 1 has CAP_SYS_ADMIN/,
      core(thread(12), [2_818_835_963 + 2 ** CAP_SYS_ADMIN, 0]),
    ],
    [
      "one more effective capability",
      /thread 7 has CAP_SYS_ADMIN/,
      core(thread(11), [2 ** CAP_SYS_ADMIN, 0], 7),
    ],
    ["an inheritable capability", /CAP_BPF/, core(thread(9), [0, 2 ** 7])],
    ["an ambient capability", /CAP_NET_RAW/, core(thread(19), [2 ** 13, 0])],
    ["a thread without no_new_privs", /no_new_privs/, core(thread(18), 0)],
    ["a security label for its sockets", /security label/, core(thread(16), "system_u:object_r:tmp_t:s0")],
    ["a process without a seccomp filter", /filter of process 1 allows system calls/, core([5, 11], 0)],
    [
      "the strict mode of seccomp instead of a filter",
      /filter of process 1 allows system calls/,
      core([5, 11], 1),
    ],
    [
      "a seccomp filter that allows everything",
      /filter of process 1 allows system calls/,
      { file: "seccomp.img", field: [1, 1], value: ALLOW_ALL },
    ],
    [
      "a seccomp filter for the first thread only",
      /filter of process 1 allows system calls/,
      { file: "seccomp.img", field: [1, 3], value: 0 },
    ],
    [
      "a seccomp filter that another process answers",
      /unknown flags/,
      { file: "seccomp.img", field: [1, 3], value: 1 | 8 },
    ],
    ["a thread with a seccomp filter of its own", /besides the one they share/, core([5, 11], 2, 8)],
    ["realtime scheduling", /thread 9 has realtime priority/, core([5, 4], 1, 9)],
    ["a process in an unknown state", /unknown state/, core([3, 1], 7)],

    ["the host's pid namespace", /the host's pid namespace/, { file: "ids-1.img", field: [5], value: 1 }],
    ["the host's network namespace", /the host's net namespace/, { file: "ids-1.img", field: [6], value: 2 }],
    ["the host's mount namespace", /the host's mnt namespace/, { file: "ids-1.img", field: [9], value: 6 }],
    [
      "a user namespace of its own",
      /a user namespace of its own/,
      { file: "ids-1.img", field: [10], value: 99 },
    ],
    [
      "another network namespace",
      /not the one that this host has created/,
      { file: "netns-10.img", field: [8], value: "other" },
    ],
    [
      "a first process without pid 1",
      /does not have pid 1/,
      { file: "pstree.img", message: 0, field: [2], value: 4 },
    ],
    ["a change of the host's firewall", /firewall/, { file: "inventory.img", field: [11], value: 1 }],
    ["compressed memory", /CRIU options/, { file: "inventory.img", field: [15], value: 1 }],
    ["a CRIU plugin", /plugins/, { file: "inventory.img", field: [12, 12], value: "amdgpu" }],
    ["the format of old CRIU versions", /format/, { file: "inventory.img", field: [1], value: 1 }],

    ["a mount of a host folder", /unexpected mount at '\/mnt'/, { ...mounts(13, 7, "/mnt"), adds: true }],
    [
      "another folder at /dev",
      /'\/dev' is not the one that this host provides/,
      mounts(11, 18, "/proc/keys"),
    ],
    [
      "a host device at /dev",
      /'\/dev' is not the one that this host provides/,
      mounts(11, 18, "CRIU:EXTERNAL_DEV"),
    ],
    ["a writable mount over /proc/sys", /'\/proc\/sys' is less restricted/, mounts(2, 5, 0)],
    [
      "/proc/sys beneath /proc, which hides it",
      /'\/proc\/sys' has the wrong parent/,
      mounts(2, 4, ROOT_MOUNT),
    ],
    ["all of /proc at another place", /device number of a different file system/, mounts(8, 3, PROC.device)],
    [
      "another part of /proc where something is covered",
      /wrong file system at '\/proc\/sys'/,
      mounts(2, 6, "/bus"),
    ],
    ["a mount that is shared with the host", /unknown kind/, mounts(12, 10, 1)],

    ["a raw socket", /raw socket/, { file: "files.img", field: [4, 4], value: 3 }],
    ["a packet socket", /packet socket/, { file: "files.img", field: [6], value: Uint8Array.of(8, 1) }],
    [
      "an open file whose path leads through '..'",
      /invalid path '\/usr\/..\/..\/etc\/shadow'/,
      { file: "files.img", message: 0, field: [3, 6], value: "/usr/../../etc/shadow" },
    ],
    [
      "an open file whose path begins with '//'",
      /invalid path '\/\/etc\/shadow'/,
      { file: "files.img", message: 0, field: [3, 6], value: "//etc/shadow" },
    ],
    [
      "an open file that exists only on the source",
      /only on its source host/,
      { file: "files.img", message: 0, field: [3, 9], value: 1 },
    ],
    [
      "an open file on an unknown mount",
      /an unknown mount/,
      { file: "files.img", message: 0, field: [3, 7], value: 2 },
    ],
    [
      "an open block device",
      /the device '.*' is open/,
      { file: "files.img", message: 0, field: [3, 10], value: 0o60_660 },
    ],

    [
      "mappings that overlap",
      /overlap/,
      { file: "mm-1.img", field: [14], value: Uint8Array.of(8, 0x80, 0x40, 16, 0x80, 0x20) },
    ],
    ["an unknown field", /in 'core-1.img': .* field 99/, core([5, 99], 1)],
  ])("%s", (_what, message, edit) => {
    expect(() => check([edit])).toThrow(message);
  });

  test.each([
    ["ifaddr-10.img", "addresses that CRIU would set"],
    ["tmpfs-9.tar.gz.img", "an archive that CRIU would unpack"],
    ["creds-1.img", "credentials in their old place"],
  ])("%s: %s", (name) => {
    expect(() => check([], {}, [name])).toThrow(`unexpected file '${name}'`);
  });

  test("a mount point that is a symbolic link", () => {
    const lookBelow = (path: string): FileFacts => ({
      isLink: path === "/sys",
      major: 0,
      minor: 0,
    });
    expect(() => check([], { lookBelow })).toThrow("'/sys' is a symbolic link");
  });

  test("a deleted file, which CRIU creates again, behind a symbolic link", () => {
    const file = "remap-fpath.img";
    const fromImage: Edit[] = [
      { file, adds: true, field: [1], value: 1 },
      { file, field: [2], value: 1 },
      { file, field: [3], value: 1 },
    ];
    expect(() => check(fromImage)).not.toThrow();
    const lookAt = (path: string): FileFacts => ({ isLink: path === "/usr", major: 0, minor: 0 });
    expect(() => check(fromImage, { lookAt })).toThrow("'/usr' is a symbolic link");
  });
});

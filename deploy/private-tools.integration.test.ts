/**
 * Tests private copies of tools with an archive that the test makes. It offers a program called `tool` that
 * prints its version.
 */

import { execFile, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, test } from "vitest";

const run = promisify(execFile);

let folder: string;
let archive: string;
let prefix: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "godwit-tools-"));
  archive = join(folder, "archive");
  prefix = join(folder, "prefix");
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/**
 * Returns a script that prints its version. With the argument "wait", it keeps running until it gets a line.
 */
const programOf = (version: string): string =>
  `#!/bin/sh\n# ${version}\n[ "$1" != wait ] || { echo waits; read line; }\necho ${version}\n`;

/** Makes this version of the package the only one in the archive's suite `later`. */
async function offer(version: string): Promise<void> {
  const tree = join(folder, "package");
  rmSync(tree, { recursive: true, force: true });
  mkdirSync(join(tree, "DEBIAN"), { recursive: true });
  mkdirSync(join(tree, "usr/bin"), { recursive: true });
  const control = `Package: tool\nVersion: ${version}\nArchitecture: amd64\nMaintainer: test <test@example.org>\nDescription: test\n`;
  writeFileSync(join(tree, "DEBIAN/control"), control);
  writeFileSync(join(tree, "usr/bin/tool"), programOf(version), { mode: 0o755 });
  const lists = join(archive, "dists/later/main/binary-amd64");
  mkdirSync(lists, { recursive: true });
  const name = `tool_${version}.deb`;
  await run("dpkg-deb", ["--build", "--root-owner-group", tree, join(archive, name)]);
  const sha256 = (content: Buffer | string): string => createHash("sha256").update(content).digest("hex");
  const deb = readFileSync(join(archive, name));
  const packages = `${control}Filename: ${name}\nSize: ${deb.length}\nSHA256: ${sha256(deb)}\n`;
  writeFileSync(join(lists, "Packages"), packages);
  const listed = `${sha256(packages)} ${packages.length} main/binary-amd64/Packages`;
  writeFileSync(
    join(archive, "dists/later/Release"),
    `Suite: later\nCodename: later\nDate: ${new Date().toUTCString()}\nArchitectures: amd64\nComponents: main\nSHA256:\n ${listed}\n`,
  );
  // Otherwise the lists from a moment ago would count as new enough.
  rmSync(join(prefix, "cache/apt/later/asked"), { force: true });
}

/** Does what setup.sh does with a tool, and returns the output. */
async function setUp(): Promise<string> {
  const script = `
    set -euo pipefail
    prefix=${prefix} tools=$prefix/tools suites=later
    mkdir -p "$tools/bin"
    scratch=$(mktemp -d "$prefix/.setup.XXXXXX"); trap 'rm -rf "$scratch"' EXIT
    say() { echo "$*"; }
    need() { :; }
    suits() { dpkg --compare-versions "$2" ge 2; }
    complete() { :; }
    may_renew() { case $2 in *unwanted*) return 1 ;; esac; }
    works() { [ -x "$2" ] && "$2" | grep -qv broken; }
    . "${join(import.meta.dirname, "private-tools.sh")}"
    remove_replaced
    keep_private tool "because" || echo "there is none"
    say_unreachable`;
  const environment = { ...process.env, GODWIT_ARCHIVE: `[trusted=yes] copy:${archive}` };
  return (await run("bash", ["-c", script], { env: environment })).stdout.trim();
}

const present = async (): Promise<string> => (await run(join(prefix, "tools/bin/tool"), [])).stdout.trim();
const versions = (): string[] => readdirSync(join(prefix, "tools/versions")).toSorted();

test("a tool is installed once, and replaced only when the archive has a newer version", async () => {
  await offer("2.0-1");
  expect(await setUp()).toContain("installing tool 2.0-1 from later");
  expect(await present()).toBe("2.0-1");
  const { ino } = statSync(join(prefix, "tools/bin/tool"));
  expect(await setUp()).toBe("");
  expect(statSync(join(prefix, "tools/bin/tool")).ino).toBe(ino);

  await offer("2.1-1");
  expect(await setUp()).toContain("installing tool 2.1-1 from later");
  expect(await present()).toBe("2.1-1");
});

test("a tool that runs keeps its version, which is removed after the next boot", async () => {
  await offer("2.0-1");
  await setUp();
  const old = join(prefix, "tools/versions/tool-2.0-1");
  const running = spawn(join(old, "tool"), ["wait"], { stdio: ["pipe", "pipe", "ignore"] });
  const ended = new Promise((resolve) => running.once("exit", resolve));
  try {
    await new Promise((resolve) => running.stdout.once("data", resolve));
    await offer("2.1-1");
    await setUp();
    await setUp();
    expect((await run(join(old, "tool"), [])).stdout.trim()).toBe("2.0-1");
    running.stdin.end("\n");
    expect(await ended).toBe(0);
  } finally {
    running.kill();
  }
  writeFileSync(join(old, "replaced"), "an earlier boot\n");
  await setUp();
  expect(versions()).toEqual(["tool-2.1-1"]);
  expect(await present()).toBe("2.1-1");
});

test("a tool that is installed is kept if the archive cannot be reached, and setup says so", async () => {
  await offer("2.0-1");
  await setUp();
  renameSync(archive, `${archive}-away`);
  const goesOn = /^keeping the installed tools: could not look for newer ones.*\(.+\)$/;
  rmSync(join(prefix, "cache/apt/later/asked"));
  expect(await setUp()).toMatch(goesOn);
  rmSync(join(prefix, "cache/apt"), { recursive: true });
  expect(await setUp()).toMatch(goesOn);
  expect(await present()).toBe("2.0-1");

  rmSync(join(prefix, "tools"), { recursive: true });
  expect(await setUp()).toMatch(/no suitable tool found in the suites \(later\)[^]*there is none/);
});

test("a version that does not work here does not replace one that does", async () => {
  await offer("2.0-1");
  await setUp();
  await offer("2.1-broken");
  expect(await setUp()).toContain("keeping the installed tool");
  expect(await present()).toBe("2.0-1");
  expect(versions()).toEqual(["tool-2.0-1"]);
});

test("a version that may not replace a good one is installed if there is none", async () => {
  await offer("2.0-1");
  await setUp();
  await offer("2.1-unwanted");
  expect(await setUp()).toBe("");
  expect(await present()).toBe("2.0-1");
  rmSync(join(prefix, "tools"), { recursive: true });
  await setUp();
  expect(await present()).toBe("2.1-unwanted");
});

test("a version that is too old is not installed", async () => {
  await offer("1.9-1");
  expect(await setUp()).toContain("there is none");
  expect(existsSync(join(prefix, "tools/bin/tool"))).toBe(false);
});

test("a folder that an earlier setup made becomes a link, and programs that run from it are kept", async () => {
  const before = join(prefix, "tools/tool");
  mkdirSync(before, { recursive: true });
  writeFileSync(join(before, "tool"), programOf("2.0"), { mode: 0o755 });
  await offer("2.0-1");
  await setUp();
  expect(readlinkSync(before)).toBe("versions/tool-2.0-1");
  expect(versions()).toEqual(["tool-2.0-1", "tool-before"]);
  expect(await present()).toBe("2.0-1");
});

test("the archive is found behind a list of mirrors, as Debian's cloud images have it", async () => {
  mkdirSync(join(folder, "sources.list.d"));
  for (const name of ["debian-security", "debian"]) {
    writeFileSync(join(folder, name), `# mirrors\nhttps://mirror.example/${name}\tpriority:1\n`);
    writeFileSync(
      join(folder, `sources.list.d/${name}.sources`),
      `Types: deb\nURIs: mirror+file://${folder}/${name}\n`,
    );
  }
  const script = `. ${import.meta.dirname}/private-tools.sh; archive_uri debian ${folder}; archive_uri debian-security ${folder}`;
  expect((await run("bash", ["-euo", "pipefail", "-c", script])).stdout).toBe(
    "https://mirror.example/debian\nhttps://mirror.example/debian-security\n",
  );
});

test.each([
  ["ID=ubuntu\nID_LIKE=debian", "http://deb.debian.org/debian"],
  ['ID=linuxmint\nID_LIKE="ubuntu debian"', "http://deb.debian.org/debian"],
  ["ID=debian", "https://own.example/debian"],
])("a system with %j takes its tools from %s", async (release, uri) => {
  mkdirSync(join(folder, "apt"));
  writeFileSync(join(folder, "os-release"), `${release}\n`);
  writeFileSync(join(folder, "apt/sources.list"), "deb https://own.example/debian stable main\n");
  const script = `. ${import.meta.dirname}/private-tools.sh; archive_uri debian ${folder}/apt`;
  expect((await run("bash", ["-euo", "pipefail", "-c", script])).stdout).toBe(`${uri}\n`);
});

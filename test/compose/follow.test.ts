/** Joins the command's and the agent's halves of following a folder, with a second folder as the volume. */

import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";

import { editFiles, inspectFiles } from "../../agent/volumes/edit-files.ts";
import {
  type EditVolumeRequest,
  FileEdit,
  SourceFile,
  VolumeSource,
} from "../../proto/gen/godwit/v1/source.ts";
import { compareSource } from "../../services/application/source/compare.ts";
import { recordSource, sendEdits } from "../../services/application/source/send.ts";
import type { ApiClient } from "../../services/client/api-client.ts";

function sides(mounted: string[] = []) {
  const folder = mkdtempDisposableSync(`${tmpdir()}/godwit-follow-`);
  onTestFinished(() => folder.remove());
  const { path } = folder;
  const sh = (script: string): string =>
    execFileSync("sh", ["-c", `exec 2>&1; ${script}; true`], { cwd: path, encoding: "latin1" });
  sh("mkdir here volume");
  const volume = `${path}/volume`;
  let stored = VolumeSource.create();
  const calls = {
    readVolumeSource: () => stored,
    setVolumeSource: (source: VolumeSource) => (stored = source),
    inspectVolumeFiles: async ({ paths }: { paths: Buffer[] }) => ({
      files: await inspectFiles(
        volume,
        paths.map((one) => SourceFile.create({ path: one })),
      ),
    }),
    editVolume: ({ edits }: EditVolumeRequest) => editFiles(volume, { edits, mounted }),
  };
  const api = {
    call: async (name: keyof typeof calls, request: never) => await calls[name](request),
  } as unknown as ApiClient;
  const apply = async ({ meanwhile = "", overwrite = false } = {}) => {
    const plan = await compareSource(
      api,
      { name: "site", source: `${path}/here`, isWritten: true },
      overwrite,
    );
    if (plan.refusal !== undefined) return plan;
    if (meanwhile !== "") sh(meanwhile);
    await sendEdits(api, plan, new AbortController().signal);
    if (plan.next !== undefined) await recordSource(api, "site", plan.next);
    return plan;
  };
  return { apply, sh, volume };
}

const anyChange = fc
  .tuple(
    fc.constantFrom("a", "b", "a/a", "a/b", "a/a/a", "$(printf '\\377 x')"),
    fc.constantFrom(
      'rm -rf "$p"',
      'rm -rf "$p"; echo $$ >"$p"',
      'rm -f "$p"; mkdir -p "$p"',
      'rm -rf "$p"; ln -s no/$$ "$p"',
      'chmod 700 "$p"',
      ': >"$p"',
    ),
  )
  .map(([path, deed]) => `p="${path}"; ${deed}`);

test("a volume that no container changes is like its source after each apply", async () => {
  const { apply, sh } = sides();
  const list = (side: string): string =>
    sh(`cd ${side}; find . -printf '%p %y %m %l\\n' -type f -exec cksum {} + | sort`);
  await fc.assert(
    fc.asyncProperty(fc.array(anyChange, { minLength: 1, maxLength: 4 }), async (changes) => {
      sh(`cd here; ${changes.map((one) => `(${one})`).join("; ")}`);
      await apply();
      expect(list("volume")).toBe(list("here"));
      expect((await apply()).edits).toEqual([]);
    }),
    { numRuns: 20 },
  );
});

test.each([
  ["echo own >volume/d/f", "echo new >here/d/f"],
  ["echo own >volume/d/f", "rm -r here/d"],
  ["rm volume/d/f", "echo new >here/d/f"],
  ["echo own >volume/d/g", "echo new >here/d/g"],
  ["rm -r volume/d; mkdir outside; ln -s ../outside volume/d", "echo new >here/d/g"],
])("after a container's `%s`, `%s` needs --overwrite", async (inside, here) => {
  const { apply, sh } = sides();
  sh("mkdir here/d; echo first >here/d/f");
  await apply();
  sh(inside);
  expect((await apply()).edits).toEqual([]);
  sh(here);
  expect((await apply()).refusal).toMatch(/^"d\/[fg]" changed both in .* and in the volume site/);
  await apply({ overwrite: true });
  expect(sh("grep -rh -e own -e new volume; ls outside 2>&-")).toBe(sh("grep -rh new here"));
});

test("a container's files stay in a folder that is removed, and so does a write that comes after the plan", async () => {
  const { apply, sh } = sides();
  sh("mkdir here/d; echo first | tee here/d/f here/g");
  await apply();
  sh("echo upload >volume/d/upload; rm -r here/d; echo new >here/g");
  await expect(apply({ meanwhile: "echo late >volume/g" })).rejects.toThrow('has changed "g" too');
  expect(sh("grep -r . volume | sort")).toBe("volume/d/upload:upload\nvolume/g:late\n");
});

test("without a record of the last apply, a file that differs stays and is named each time", async () => {
  const { apply, sh } = sides();
  sh("echo local >here/f; echo own >volume/f");
  for (const _ of [1, 2]) expect((await apply()).notice).toContain('keeps its own "f"');
  expect(sh("cat volume/f")).toBe("own\n");
});

test("an emptied folder deletes nothing unasked", async () => {
  const { apply, sh } = sides();
  sh("cd here; mkdir $(seq 20)");
  await apply();
  sh("rmdir here/*");
  expect((await apply()).refusal).toContain("20 files would be deleted");
});

test("a mounted file of several pieces keeps its inode", async () => {
  const { apply, sh } = sides(["f"]);
  sh("echo first >here/f");
  await apply();
  sh("ln volume/f mount; seq 200000 >here/f");
  await apply();
  expect(sh("cmp here/f mount; ls -A volume")).toBe("f\n");
});

test.each(["../out", "/out", "link/out"])("no edit leaves the volume by %s", async (path) => {
  const { sh, volume } = sides();
  sh("ln -s .. volume/link");
  const edit = FileEdit.fromPartial({ file: { path: Buffer.from(path), content: "folder" } });
  await expect(editFiles(volume, { edits: [edit], mounted: [] })).rejects.toThrow(path);
  expect(sh("ls")).toBe("here\nvolume\n");
});

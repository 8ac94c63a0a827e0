import { expect, test } from "vitest";
import { Job } from "../../../proto/gen/godwit/v1/job.ts";
import { ATTEMPT_BYTES, type LogEnd, neededPieces, PROJECT_BYTES, tailStart, withPiece } from "./kept.ts";

test("the end of a long log is kept in whole lines, with its offset", () => {
  const data = Buffer.from(`${"x".repeat(999)}\n`.repeat(600));
  let end: LogEnd = { offset: 0, data: Buffer.alloc(0) };
  for (const offset of [0, data.length]) end = withPiece(end, { offset, data, hole: false });
  const bytes = Math.floor(ATTEMPT_BYTES / 1_000) * 1_000;
  expect([end.offset, end.data.length]).toEqual([2 * data.length - bytes, bytes]);
  expect(withPiece(end, { offset: 5_000_000, data, hole: true }).offset).toBe(5_000_000);
});

test("a tail begins at a line", () => {
  expect([0, 1, 2, 3, 4].map((count) => tailStart(Buffer.from("\nab\nc\n"), count))).toEqual([6, 4, 1, 0, 0]);
});

test("each project keeps its newest output, and output that is being stored stays", () => {
  const bytes = PROJECT_BYTES / 2;
  const job = (project: string, ids: string[]) =>
    Job.create({
      spec: { template: { project } },
      runs: ids.map((containerId, at) => ({
        attempts: [{ containerId, endedAtMs: at + 1, output: containerId === "new" ? undefined : { bytes } }],
      })),
    });
  const isNeeded = neededPieces({
    jobs: { a: job("shop", ["a1", "a2", "a3", "new"]), b: job("blog", ["b1"]) },
  });
  const kept = ["a1", "a2", "a3", "new", "b1", "gone"].filter((id) => isNeeded(`${id}.0.${bytes}`));
  expect(kept).toEqual(["a2", "a3", "new", "b1"]);
});

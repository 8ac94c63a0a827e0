/** Runs the files that borrow a cluster one after the other and last, so that no cluster idles in the pool. */

import { readFileSync } from "node:fs";

import { BaseSequencer, type TestSpecification } from "vitest/node";

const borrows = ({ moduleId }: TestSpecification): boolean =>
  readFileSync(moduleId, "utf8").includes("TestCluster.borrow(");

export class BorrowersLast extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const groups = Map.groupBy(await super.sort(files), borrows);
    return [false, true].flatMap((key) => groups.get(key) ?? []);
  }
}

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, onTestFinished, test } from "vitest";

import { findRememberedFiles, programsWithSqlite } from "./remembered-files.ts";

/** Node has SQLite linked in. Besides its databases, this program holds their ids as data, many times. */
const PROGRAM = `
  globalThis.kept = ["a", "a", "b"].map((name) => {
    const database = new (require("node:sqlite").DatabaseSync)(name);
    database.exec("pragma journal_mode = wal; create table if not exists t(x)");
    const { dev, ino } = require("node:fs").statSync(name, { bigint: true });
    return [database, new BigUint64Array(1000).map((_, at) => (at % 2 === 0 ? dev : ino))];
  });
  console.log("ready");
  process.stdin.resume();`;

test("each database is found once in a program that has SQLite linked in, and its data is left alone", async () => {
  const cwd = mkdtempSync(`${tmpdir()}/godwit-sqlite-`);
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  using child = spawn(process.execPath, ["-e", PROGRAM], { cwd });
  await once(child.stdout, "data");
  const pids = [child.pid ?? 0];

  const { files, isComplete } = await findRememberedFiles(pids, await programsWithSqlite(pids));

  const paths = files.map(({ descriptor }) => readlinkSync(`/proc/${child.pid}/fd/${descriptor}`));
  expect({ paths, isComplete }).toEqual({ paths: [`${cwd}/b`, `${cwd}/a`], isComplete: true });
});

/** Builds the image of the random program. */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";

import { PREFIX } from "../e2e/cluster.ts";

const FLAGS = ["-std=gnu2x", "-O2", "-g", "-static", "-pthread", "-Wall", "-Wextra", "-Werror"];

/** Returns the path of an image that holds only /churn. The program is compiled again when its source changes. */
export function churnImage(): string {
  const sources = globSync(`${import.meta.dirname}/program/*.[ch]`).sort();
  const recipe = createHash("sha256").update(FLAGS.join(" "));
  for (const source of sources) recipe.update(readFileSync(source));
  const image = `${PREFIX}/images/churn-${recipe.digest("hex").slice(0, 12)}.tar`;
  if (existsSync(image)) return image;
  const folder = mkdtempSync(`${PREFIX}/images/.churn-`);
  try {
    const limits = { timeout: 300_000 };
    const units = sources.filter((source) => source.endsWith(".c"));
    execFileSync("gcc", [...FLAGS, "-o", `${folder}/churn`, ...units], limits);
    execFileSync("tar", ["-C", folder, "-cf", `${folder}/image.tar`, "churn"], limits);
    renameSync(`${folder}/image.tar`, image);
  } finally {
    rmSync(folder, { recursive: true });
  }
  return image;
}

/** Builds the images of the random programs. */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";

import { PREFIX } from "../e2e/cluster.ts";

const FLAGS = ["-std=gnu2x", "-O2", "-g", "-static", "-pthread", "-Wall", "-Wextra", "-Werror"];

export const HOLDER_FOLDERS = [
  `${import.meta.dirname}/../../agent/c/holder`,
  `${import.meta.dirname}/holder`,
];

export const churnImage = (): string => imageOf("churn", [`${import.meta.dirname}/program`]);
export const holderImage = (): string => imageOf("holder", HOLDER_FOLDERS);

/** Returns the path of an image with the program and a folder /work. The program is compiled again when its source changes. */
function imageOf(name: string, folders: readonly string[]): string {
  const sources = folders.flatMap((one) => globSync(`${one}/*.[ch]`).sort());
  const recipe = createHash("sha256").update(FLAGS.join(" "));
  for (const source of sources) recipe.update(readFileSync(source));
  const image = `${PREFIX}/images/${name}-${recipe.digest("hex").slice(0, 12)}.tar`;
  if (existsSync(image)) return image;
  const folder = mkdtempSync(`${PREFIX}/images/.churn-`);
  try {
    const limits = { timeout: 300_000 };
    const units = sources.filter((source) => source.endsWith(".c"));
    execFileSync("gcc", [...FLAGS, `-I${folders[0]}`, "-o", `${folder}/${name}`, ...units], limits);
    mkdirSync(`${folder}/work`);
    execFileSync("tar", ["-C", folder, "--mode=777", "-cf", `${folder}/image.tar`, name, "work"], limits);
    renameSync(`${folder}/image.tar`, image);
  } finally {
    rmSync(folder, { recursive: true });
  }
  return image;
}

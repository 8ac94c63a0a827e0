/** Lists what goes into a package. */

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

export const REPOSITORY = join(import.meta.dirname, "../..");

export const git = (...words: string[]): string =>
  execFileSync("git", words, { cwd: REPOSITORY, encoding: "utf8" }).trim();

export const addBundle = (top: string): void =>
  void execFileSync(process.execPath, [join(import.meta.dirname, "bundle.ts"), top], {
    stdio: ["ignore", 2, 2],
  });

export const isForTests = (path: string): boolean => /\.test\.ts$|(^|\/)(test|testing|fixture)\//.test(path);

/** Returns the product's files, relative to the repository. */
export const productFiles = (): string[] =>
  git(
    "ls-files",
    "--cached",
    "--others",
    "--exclude-standard",
    "agent",
    "scheduler",
    "services",
    "shared",
    "proto",
    "deploy",
    "docs",
    "*.md",
    "LICENSE",
    "package.json",
  )
    .split("\n")
    .filter((path) => !isForTests(path) && existsSync(join(REPOSITORY, path)));

export interface NpmPackage {
  /** Such as "node_modules/pino". */
  readonly path: string;
  readonly version: string;
  readonly license?: string;
}

/** Returns the installed packages that the product needs. */
export function npmPackages(): NpmPackage[] {
  const { packages } = JSON.parse(readFileSync(join(REPOSITORY, "package-lock.json"), "utf8")) as {
    packages: Record<string, Omit<NpmPackage, "path"> & { dev?: true }>;
  };
  return Object.entries(packages).flatMap(([path, one]) =>
    path === "" || one.dev || !existsSync(join(REPOSITORY, path)) ? [] : { ...one, path },
  );
}

/** Returns a bill of materials in the CycloneDX format. @param debian lines of a name and a version */
export function billOfMaterials(version: string, debian: readonly string[]): object {
  const component = (kind: string, name: string, own: string) => ({
    type: "library",
    name,
    version: own,
    purl: `pkg:${kind}/${name.replace("@", "%40")}@${encodeURIComponent(own)}`,
  });
  return {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: { component: { type: "application", name: "godwit", version } },
    components: [
      ...npmPackages().map(({ license, path, version: own }) => ({
        ...component("npm", path.replace(/.*node_modules\//, ""), own),
        ...(license !== undefined && { licenses: [{ expression: license }] }),
      })),
      ...debian
        .map((line) => line.split(" "))
        .map(([name = "", own = ""]) => component("deb/debian", name, own)),
    ],
  };
}

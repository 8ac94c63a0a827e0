/** Compiles the fuzz targets of Godwit's C under the sanitizers. */

import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";

const HERE = import.meta.dirname;
export const C_TARGETS = readdirSync(`${HERE}/targets`).map((file) => `c-${file.slice(0, -".c".length)}`);

const CHECKED = ["-fsanitize=address,undefined", "-fno-sanitize-recover", "-fsanitize-coverage=trace-pc"];
/** Unused functions are dropped, so a target need not supply what they call. Fixed addresses make runs repeatable. */
const LINKED = ["-ffunction-sections", "-Wl,--gc-sections", "-no-pie", "-l:libzstd.so.1"];
const WRAPPED = ["open", "openat", "fopen", "ptrace", "syscall"].map((name) => `-Wl,--wrap=${name}`);

/** Returns a function that compiles a target into `folder`, and returns its path. driver.c has its arguments. */
export function builderIn(folder: string): (name: string) => string {
  const gcc = (...words: string[]): unknown =>
    execFileSync("gcc", ["-g1", `-I${HERE}`, `-I${HERE}/../../../agent/c`, ...words], {
      cwd: folder,
      timeout: 120_000,
    });
  gcc("-O1", "-fno-builtin", "-c", `${HERE}/driver.c`, `${HERE}/stand-ins.c`);
  return (name) => {
    const source = `${HERE}/targets/${name.slice("c-".length)}.c`;
    gcc("-o", name, source, "driver.o", "stand-ins.o", ...CHECKED, ...LINKED, ...WRAPPED);
    return `${folder}/${name}`;
  };
}

/** Chooses between Docker and buildah, and knows how their commands differ. */

import { mkdir } from "node:fs/promises";
import { homedir } from "node:os";
import { resolve } from "node:path";
import { GodwitError } from "../../../shared/error.ts";
import { runCommand } from "../../../shared/programs/command.ts";
import type { Build } from "../model.ts";
import { isOnLoopback } from "../pull.ts";
import { type ProgramOptions, runProgram } from "./program.ts";

interface Order extends Omit<ProgramOptions, "signal"> {
  readonly network: Build["network"];
  /** An ONBUILD reads mounts or stages. */
  readonly hasHiddenInputs: boolean;
}

/** Archives have the format of `docker save`. */
export interface Builder extends AsyncDisposable {
  readonly name: string;
  readonly knowsHeredocs: boolean;
  /** False if the builder's cache misses changes in the files that RUN mounts. */
  readonly watchesMounts: boolean;
  has(tag: string): Promise<boolean>;
  load(archive: string): Promise<void>;
  pull(image: string, onLine: Order["onLine"]): Promise<void>;
  /** Returns the ONBUILD instructions of an image that the builder has. */
  triggersOf(tag: string): Promise<string[]>;
  /** @param args Flags that both Docker and buildah accept. */
  build(args: readonly string[], order: Order): Promise<void>;
  save(tag: string, archive: string): Promise<void>;
}

const BUILDKIT = { DOCKER_BUILDKIT: "1" };
const CLEAN_UP_MS = 120_000;

const succeeds = (work: Promise<void>): Promise<boolean> =>
  work.then(
    () => true,
    () => false,
  );

/** Returns undefined if the program is missing, fails or hangs. */
async function answerOf(program: string, args: string[], signal: AbortSignal): Promise<string | undefined> {
  const result = await runCommand(program, args, { signal, environment: BUILDKIT }).catch(() => undefined);
  signal.throwIfAborted();
  return result?.code === 0 ? result.stdout : undefined;
}

/** Returns the JSON that a program prints. */
async function jsonOf<T>(run: (output: Pick<ProgramOptions, "onOutput">) => Promise<void>): Promise<T> {
  const lines: string[] = [];
  await run({ onOutput: (line) => lines.push(line) });
  return JSON.parse(lines.join("\n")) as T;
}

interface Configuration {
  readonly OnBuild?: string[] | null;
}

async function docker(_work: string, signal: AbortSignal): Promise<Builder | undefined> {
  if ((await answerOf("docker", ["version"], signal)) === undefined) return undefined;
  if (!(await answerOf("docker", ["build", "--help"], signal))?.includes("--secret")) return undefined;
  const run = (args: string[], order?: Partial<Order>): Promise<void> =>
    runProgram(["docker", ...args], {
      ...order,
      signal,
      environment: { ...order?.environment, ...BUILDKIT },
    });
  return {
    name: "Docker",
    knowsHeredocs: true,
    watchesMounts: true,
    has: (tag) => succeeds(run(["image", "inspect", tag])),
    load: (archive) => run(["load", "--input", archive]),
    pull: (image, onLine) => run(["pull", "--platform=linux/amd64", image], { onLine }),
    async triggersOf(tag) {
      const [image] = await jsonOf<[{ Config?: Configuration }]>((output) =>
        run(["image", "inspect", tag], output),
      );
      return image.Config?.OnBuild ?? [];
    },
    build: (args, order) =>
      run(["build", "--progress=plain", `--network=${order.network ?? "default"}`, ...args], order),
    save: (tag, archive) => run(["save", "--output", archive, tag]),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/**
 * An interrupted buildah leaves its containers mounted, and nothing tells them from those of other builds. So Godwit has
 * a store of its own. Each command holds a shared lock on it, and the last build to end removes all containers.
 */
async function buildah(work: string, signal: AbortSignal): Promise<Builder | undefined> {
  const version = /\d+\.\d+/.exec((await answerOf("buildah", ["--version"], signal)) ?? "")?.[0];
  if (version === undefined) return undefined;
  const store = resolve(process.env["XDG_CACHE_HOME"] || `${homedir()}/.cache`, "godwit/buildah");
  await mkdir(store, { recursive: true, mode: 0o700 });
  const command = ["--no-fork", store, "buildah", `--root=${store}/root`, `--runroot=${store}/run`];
  const run = (args: string[], order?: Partial<Order>): Promise<void> =>
    runProgram(["flock", "--shared", ...command, ...args], {
      ...order,
      signal,
      environment: { ...order?.environment, TMPDIR: work },
    });
  return {
    name: `buildah ${version}`,
    knowsHeredocs: version.localeCompare("1.33", "en", { numeric: true }) >= 0,
    watchesMounts: false,
    has: (tag) => succeeds(run(["inspect", "--type=image", tag])),
    load: (archive) => run(["pull", `docker-archive:${archive}`]),
    async pull(image, onLine) {
      const insecure = isOnLoopback(image) ? ["--tls-verify=false"] : [];
      await run(["pull", "--policy=always", "--platform=linux/amd64", ...insecure, image], { onLine });
    },
    async triggersOf(tag) {
      const image = await jsonOf<{ Config: string }>((output) =>
        run(["inspect", "--type=image", tag], output),
      );
      return (JSON.parse(image.Config) as { config?: Configuration }).config?.OnBuild ?? [];
    },
    async build(args, order) {
      // OCI's format has no health checks. A network of buildah's own would change the firewall of a cluster's host.
      const own = ["--format=docker", `--network=${order.network ?? "host"}`];
      // buildah looks only at the Dockerfile to decide which stages it needs and which steps are cached.
      if (order.hasHiddenInputs) own.push("--no-cache", "--skip-unused-stages=false");
      await run(["build", ...own, "--layers", "--force-rm", "--pull-never", ...args], order);
    },
    save: (tag, archive) => run(["push", tag, `docker-archive:${archive}`]),
    // The helpers of an interrupted build hold the lock until they have died.
    [Symbol.asyncDispose]: () =>
      runProgram(
        ["flock", `--timeout=${signal.aborted ? 3 : 0}`, "--conflict-exit-code=0", ...command, "rm", "--all"],
        {
          signal: AbortSignal.timeout(CLEAN_UP_MS),
        },
      ),
  };
}

/** @param work The builder keeps its temporary files in this folder. */
export async function findBuilder(work: string, signal: AbortSignal): Promise<Builder> {
  const wish = process.env["GODWIT_BUILDER"];
  const choices = [
    { name: "docker", find: docker, need: "a running Docker with BuildKit" },
    { name: "buildah", find: buildah, need: "the package buildah" },
  ].filter(({ name }) => !wish || name === wish);
  if (choices.length === 0)
    throw new GodwitError("invalid", `GODWIT_BUILDER is ${JSON.stringify(wish)}; use docker or buildah`);
  for (const { find } of choices) {
    const builder = await find(work, signal);
    if (builder !== undefined) return builder;
  }
  throw new GodwitError(
    "not-found",
    `to build images, this machine needs ${choices.map(({ need }) => need).join(" or ")}`,
  );
}

/** Does what an operator does in each test of a rack. */

import { copyFileSync, readFileSync } from "node:fs";

import { expect, onTestFinished } from "vitest";

import { REPOSITORY } from "../../deploy/package/contents.ts";
import { VERSION } from "../../shared/daemon/version.ts";
import { REDIS_COMMAND, REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { type Machine, Rack } from "./rack.ts";

export const PACKAGE = `${REPOSITORY}/dist/godwit_${VERSION}_amd64.deb`;
export const INSTALL = "apt install -y ./godwit_*_amd64.deb";

/** A page of the manual, whose commands are to be tried. */
export class Page {
  readonly #lines: ReadonlySet<string>;
  readonly #tried = new Set<string>();

  constructor(name: string) {
    const text = readFileSync(`${REPOSITORY}/docs/${name}`, "utf8");
    // A block with a language has a file's content, and no commands.
    const blocks = [...text.matchAll(/^```(\w*)\n(.*?)\n```/gms)].filter(([, language]) => language === "");
    this.#lines = new Set(
      blocks.flatMap(([, , block = ""]) => block.split("\n")).map((line) => line.replace(/ {2,}.*/, "")),
    );
  }

  /** Returns a line of the page as a script. */
  line(line: string): string {
    if (!this.#lines.has(line)) throw new Error(`the manual has no line '${line}'`);
    this.#tried.add(line);
    return `cd; ${line}`;
  }

  get untried(): string[] {
    return [...this.#lines.difference(this.#tried)];
  }
}

/** The rack is removed after the test. If that has failed, the machines' logs are printed first. */
export function rackForTest(): Rack {
  const rack = new Rack();
  onTestFinished(async ({ task }) => {
    await using _ = rack;
    if (task.result?.state === "fail") process.stdout.write(await rack.journals());
  });
  return rack;
}

export const tokenIn = (text: string): string => /godwit join (\S+)/.exec(text)?.[1] ?? "";

export const json = async <T>(machine: Machine, words: string): Promise<T> =>
  JSON.parse(await machine.sh(`godwit ${words} -o json`)) as T;

export const readyNodes = async (control: Machine): Promise<string[]> =>
  (await json<{ name: string; state: string }[]>(control, "node ls"))
    .filter(({ state }) => state === "ready")
    .map(({ name }) => name);

/**
 * Runs a redis on the node, and a client that keeps one connection to it and counts. Returns a check that the client
 * still gets answers, and that none was lost or repeated.
 */
export async function startCache(
  control: Machine,
  node: string,
  client: Machine,
): Promise<() => Promise<void>> {
  copyFileSync(REDIS_IMAGE, `${control.root}/root/redis.tar`);
  await control.sh("godwit image import redis /root/redis.tar");
  await control.sh(
    `godwit run --node ${node} cache redis -- ${REDIS_COMMAND.map((word) => `'${word}'`).join(" ")}`,
  );
  const { address } = await json<{ address: string }>(control, "inspect cache");
  await until("redis to listen", async () => (await client.try(`: </dev/tcp/${address}/6379`)).code === 0);
  const loop = `exec 3<>/dev/tcp/${address}/6379; while echo INCR n >&3 && read -r line <&3; do echo "$line" >>/answers; sleep 0.2; done`;
  await client.sh(
    `touch /answers; cat >/client <<'END'\n${loop}\nEND\nsystemd-run --quiet --unit client bash /client`,
  );
  const answers = (): string[] => readFileSync(`${client.root}/answers`, "utf8").split("\r\n").slice(0, -1);
  return async () => {
    const before = answers().length;
    await until("answers on the client's one connection", () => answers().length > before + 3, 180_000);
    const all = answers();
    expect(all).toEqual(all.map((_, at) => `:${at + 1}`));
  };
}

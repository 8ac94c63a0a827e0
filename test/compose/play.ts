/** Runs a script on an engine, and collects what a probe sees in each container after each step. */

import { mkdir, writeFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";

import { stringify } from "yaml";

import { mustRun } from "../../shared/programs/command.ts";
import { until } from "../e2e/cluster.ts";
import type { Engine, Facts, Mapping, Step } from "./script.ts";

/** It notes its starts and stops in /m/journal, if that is mounted. It takes $SLOW seconds for either. */
const PROGRAM = `note() { sleep \${SLOW:-0}; [ ! -d /m/journal ] || echo "$1-$ME" >>/m/journal/lines; }
trap 'note stop; exit' TERM; trap 'exit 1' USR1
eval "$FIRST"; note start; nc -ll -p 80 -e echo $ME & touch /dev/shm/ready; wait`;

const PROBE = `until [ -e /dev/shm/ready ]; do sleep 0.1; done
if [ -e /dev/shm/probed ]; then echo life same; elif [ -e /tmp/probed ]; then echo life restarted; else echo life new; fi
touch /dev/shm/probed /tmp/probed
echo user $(id -u) $(id -G | tr ' ' '\\n' | sort -nu) in $PWD
env | sed -n 's/^V/variable V/p'
find /m/* /store /run/secrets/* | while read -r path; do
  echo "file $path" $(stat -c '%A %u:%g' "$path") $(readlink "$path" || { [ ! -f "$path" ] || head -c 200 "$path"; })
done
for name in $NAMES; do echo name $name $(nc -w 1 $name 80); done
eval "$ASK" | sed 's/^/answer /'`;

const isMapping = (value: unknown): value is Mapping => value instanceof Object && !Array.isArray(value);

function merged(base: unknown, patch: Mapping): Mapping {
  const result = isMapping(base) ? { ...base } : {};
  for (const [key, value] of Object.entries(patch))
    if (value === null) delete result[key];
    else result[key] = isMapping(value) ? merged(result[key], value) : value;
  return result;
}

/** A renamed service keeps its $ME, since nobody edits more than the name. */
const usual = (name: string): Mapping => ({
  image: "plain",
  command: ["sh", "-c", PROGRAM.replaceAll("$", "$$$$")],
  environment: { ME: name },
});

class Play {
  readonly #engine: Engine;
  readonly #name: string;
  readonly #folder: string;
  #top: Mapping = { volumes: { data: {}, more: {}, journal: {} } };
  #services: Mapping = {};

  constructor(engine: Engine, name: string, folder: string) {
    [this.#engine, this.#name, this.#folder] = [engine, name, folder];
  }

  async #first(service: string): Promise<string | undefined> {
    return (await this.#engine.running(this.#name)).get(`${service}-1`);
  }

  async #crash(service: string, container: string): Promise<void> {
    await this.#engine
      .sh(container, "touch /dev/shm/doomed; (sleep 0.2; kill -USR1 1) >/dev/null 2>&1 &")
      .catch(() => "");
    const restarts = ((this.#services[service] as Mapping)["restart"] ?? "no") !== "no";
    await until(`${service} to crash`, async () =>
      (await this.#first(service)) === undefined
        ? !restarts
        : await this.#engine.sh(container, "[ ! -e /dev/shm/doomed ] && echo back"),
    );
  }

  async #up({ prune, top = {}, up = {} }: Step): Promise<boolean> {
    for (const name of Object.keys(up)) this.#services[name] ??= usual(name);
    [this.#top, this.#services] = [merged(this.#top, top), merged(this.#services, up)];
    await writeFile(
      `${this.#folder}/compose.yaml`,
      stringify({ ...this.#top, services: this.#services }, { version: "1.1" }),
    );
    const isGood = await this.#engine.up(this.#name, this.#folder, prune === true);
    // Docker does not wait for programs that end or crash at first.
    if (JSON.stringify(this.#services).includes('"FIRST"')) await delay(4_000);
    return isGood;
  }

  async #ports(): Promise<string[]> {
    const facts: string[] = [];
    for (const [, port = ""] of JSON.stringify(this.#services).matchAll(/"127\.0\.0\.1:(\d+):80"/g)) {
      const answer = await this.#engine.onHost([
        "bash",
        "-c",
        `timeout 5 cat </dev/tcp/127.0.0.1/${port}; true`,
      ]);
      facts.push(`port ${port} ${answer}`.trim());
    }
    return facts;
  }

  async step(step: Step): Promise<Facts> {
    const engine = this.#engine;
    const facts: string[] = [];
    for (const [service, script] of Object.entries(step.inside ?? {})) {
      const container = await this.#first(service);
      const said =
        container && (await engine.sh(container, `(${script}) 2>/dev/null && echo works || echo fails`));
      facts.push(`${service} command ${said?.trim()}`);
    }
    if (step.here !== undefined)
      await mustRun("sh", ["-ec", `cd "$0"; umask 022; ${step.here}`, this.#folder]);
    if (step.rename !== undefined) {
      const [from, to] = step.rename;
      this.#services = merged(this.#services, { [from]: null, [to]: this.#services[from] });
    }
    for (const action of ["restart", "stop", "crash"] as const) {
      const service = step[action];
      const container = service && (await this.#first(service));
      if (service && container)
        await (action === "crash" ? this.#crash(service, container) : engine.act(action, container));
    }
    if (step.down !== undefined) await engine.down(this.#name, this.#folder, step.down === "volumes");
    if (step.up !== undefined) facts.push(`up ${(await this.#up(step)) ? "works" : "fails"}`);
    const running = await engine.running(this.#name);
    if (JSON.stringify(this.#services).includes('"SLOW"'))
      for (const container of running.values()) await engine.sh(container, PROBE.split("\n", 1).join());
    for (const [name, container] of running)
      for (const line of (await engine.sh(container, `exec 2>/dev/null; ${PROBE}`)).trim().split("\n"))
        facts.push(`${name} ${line}`);
    return [...facts, ...(await this.#ports())].sort();
  }
}

/** The application gets a folder of its name below `parent`. */
export async function play(
  engine: Engine,
  name: string,
  steps: readonly Step[],
  parent: string,
): Promise<Facts[]> {
  const folder = `${parent}/${name}`;
  await mkdir(folder);
  await using stack = new AsyncDisposableStack();
  stack.defer(() => engine.removeBinds?.(name));
  stack.defer(async () => void (await engine.down(name, folder, true)));
  const playing = new Play(engine, name, folder);
  const seen: Facts[] = [];
  for (const step of steps) seen.push(await playing.step(step));
  return seen;
}

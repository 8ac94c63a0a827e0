/** Starts the swarm's program (peer/main.py) in containers and in the client, gives it orders, and reads its notes. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { tmpdir } from "node:os";

import { CLIENT } from "../../services/dev/plan.ts";
import { type TestCluster, until } from "../e2e/cluster.ts";
import { imagePath } from "../e2e/image-path.ts";
import { type KindName, KINDS, PORTS, type Role } from "./kinds.ts";

export interface Rules {
  readonly seed: number;
  /** A conversation that lasts longer than this hangs. */
  readonly patienceMs: number;
  readonly ponderMs: number;
}

/** A stream of conversations that a member opens through one way. */
export interface Lane {
  readonly way: string;
  readonly address: string;
  /** It is added to the members' ports, where they are published under other numbers. */
  readonly portShift: number;
  readonly route?: { readonly host: string; readonly root: string };
  readonly answerer: Role;
  readonly kinds: readonly KindName[];
  readonly perSecond: number;
  /** Default: until the round ends. */
  readonly count?: number;
  readonly isLossy: boolean;
}

/** How one end of a conversation has gone. */
export interface Note {
  /** ROUND/WAY/KIND/NUMBER. It is empty if the answerer has not learnt it. */
  readonly id: string;
  readonly end: "caller" | "answerer";
  /** The caller's port. */
  readonly port: number;
  readonly beganMs: number;
  /** When each step began, and last when this end was done; in ms after `beganMs`. */
  readonly stepsMs: readonly number[];
  readonly fault?: string;
}

export const FOLDER = "/swarm";
export const IMAGE = "swarm";
export const COMMAND = ["python3", "-B", `${FOLDER}/main.py`, FOLDER];

/** The program with its rules, in a folder of this machine. */
export class Program implements Disposable {
  readonly #scratch = fs.mkdtempDisposableSync(`${tmpdir()}/godwit-swarm-`);
  readonly folder = this.#scratch.path + FOLDER;

  constructor(rules: Rules) {
    fs.cpSync(`${import.meta.dirname}/peer`, this.folder, { recursive: true });
    fs.writeFileSync(`${this.folder}/rules.json`, JSON.stringify({ ...rules, kinds: KINDS, ports: PORTS }));
  }

  /** Imports one of set-up's images together with the folder. */
  async importOn(cluster: TestCluster, base: string): Promise<void> {
    const image = `${this.#scratch.path}/image.tar`;
    fs.copyFileSync(imagePath(base), image);
    execFileSync("tar", ["-C", this.#scratch.path, "-rf", image, `.${FOLDER}`], { timeout: 60_000 });
    await cluster.must("image", "import", IMAGE, image);
  }

  [Symbol.dispose](): void {
    this.#scratch.remove();
  }
}

/** Where a member runs. */
interface Place {
  /** Returns its process, and where this process finds its folder. It wakes a sleeper. */
  find(): Promise<{ readonly pid: number; readonly folder: string }>;
  /** Runs a script in its folder. */
  shell(script: string, input?: string): Promise<void>;
}

export class Member {
  readonly name: string;
  readonly #place: Place;
  readonly #said = new Set<string>();
  readonly #notes: Note[] = [];
  #readBytes = 0;

  private constructor(name: string, place: Place) {
    this.name = name;
    this.#place = place;
  }

  /** Its notes are read through /proc, because a command for each look would cost more than the swarm. */
  static inContainer(cluster: TestCluster, name: string): Member {
    const find: Place["find"] = async () => {
      const { id, node, state, restarts } = await cluster.container(name);
      if (state === "asleep") await cluster.must("wake", name);
      const [pid] = cluster.processesOn(node, id);
      if (pid === undefined || restarts > 0)
        throw new Error(`${name} is ${state}, after ${restarts} restarts`);
      return { pid, folder: `/proc/${pid}/root${FOLDER}` };
    };
    const shell: Place["shell"] = async (script, input) => {
      const command = ["sh", "-c", `cd ${FOLDER} && ${script}`];
      const { code, stderr } = await cluster.cli(["exec", "-i", name, "--", ...command], input ?? "");
      if (code !== 0) throw new Error(`cannot give ${name} its orders: ${stderr}`);
    };
    return new Member(name, { find, shell });
  }

  /** @param flags "--mute" for each but one, because they share the client's ports */
  static inClient(
    cluster: TestCluster,
    program: Program,
    stack: AsyncDisposableStack,
    ...flags: string[]
  ): Member {
    const folder = stack.use(fs.mkdtempDisposableSync(`${tmpdir()}/godwit-swarm-`)).path;
    const argv = ["python3", "-B", `${program.folder}/main.py`, folder, ...flags];
    const child = cluster.dev.exec(CLIENT, argv, { stdio: ["ignore", "inherit", "inherit"] });
    const ended = once(child, "exit");
    stack.defer(async () => {
      child.kill("SIGKILL");
      await ended;
    });
    const shell = async (script: string, input = ""): Promise<void> =>
      void execFileSync("sh", ["-c", script], { cwd: folder, input });
    const { pid } = child;
    if (pid === undefined) throw new Error("cannot start the client's program");
    return new Member(CLIENT, { find: () => Promise.resolve({ pid, folder }), shell });
  }

  begin(round: string, lanes: readonly Lane[]): Promise<void> {
    return this.#place.shell("cat >draft && mv draft orders", JSON.stringify({ round, lanes }));
  }

  /** It opens no more conversations, and says "ROUND is over" when those that it has opened have ended. */
  end(): Promise<void> {
    return this.#place.shell("rm orders");
  }

  /** See peer/hush.py. */
  async setHushed(isHushed: boolean): Promise<void> {
    const { pid } = await until(`the process of ${this.name}`, () => this.#place.find(), 30_000);
    process.kill(pid, isHushed ? "SIGUSR1" : "SIGUSR2");
  }

  async untilItSays(words: string, timeoutMs?: number): Promise<void> {
    const hasSaid = async (): Promise<boolean> => {
      await this.#read();
      return this.#said.has(words);
    };
    await until(`${this.name} to say "${words}"`, hasSaid, timeoutMs);
  }

  /** Returns the notes since the last call. Its container must not be moving. */
  async takeNotes(): Promise<Note[]> {
    await until(`the notes of ${this.name}`, () => this.#read().then(() => true), 30_000);
    return this.#notes.splice(0);
  }

  async #read(): Promise<void> {
    const file = fs.openSync(`${(await this.#place.find()).folder}/notes`, "r");
    let bytes;
    try {
      bytes = Buffer.alloc(fs.fstatSync(file).size - this.#readBytes);
      fs.readSync(file, bytes, { position: this.#readBytes });
    } finally {
      fs.closeSync(file);
    }
    const whole = bytes.lastIndexOf("\n") + 1;
    this.#readBytes += whole;
    for (const line of bytes.toString("utf8", 0, whole).split("\n").slice(0, -1)) {
      const note = JSON.parse(line) as Note | { said: string } | { crash: string };
      if ("said" in note) this.#said.add(note.said);
      else if ("crash" in note) {
        const fault = `the program of ${this.name} has failed: ${note.crash}`;
        this.#notes.push({ id: "", end: "answerer", port: 0, beganMs: Date.now(), stepsMs: [0], fault });
      } else this.#notes.push(note);
    }
  }
}

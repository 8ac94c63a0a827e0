/** A server and its client of agent/c/trial. Each step ends with a check of both, and returns the words for its result. */

import { type ContainerInfo, MoveRequest } from "../../../proto/gen/godwit/v1/api.ts";
import { ContainerSpec, MigrationMode, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import { followStream } from "../follow.ts";
import { patiently, waitForContainer } from "../patience.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { untilOver } from "../verb/checkpoint.ts";
import { untilMoved } from "../verb/move.ts";
import { untilStarted } from "../verb/run.ts";
import { untilAnswered } from "../verb/sleep.ts";
import { type ApiClient, messagesOf } from "../../client/api-client.ts";
import { type Belongings, PROGRAM } from "./belongings.ts";

const MIB = 2 ** 20;
/** With the lowest priority, no container has to make room for a trial. */
const PRIORITY = -1_000_000;
const LAST_WORDS_WITHIN_MS = 30_000;

type Role = "server" | "client";

export class Pair {
  readonly #api: ApiClient;
  readonly #image: string;
  readonly #name: string;
  readonly #signal: AbortSignal;
  #checks = 0;

  /** @param name the prefix for the names of the containers and the volume */
  constructor(api: ApiClient, image: string, name: string, signal: AbortSignal) {
    this.#api = api;
    this.#image = image;
    this.#name = name;
    this.#signal = signal;
  }

  async start(belongings: Belongings, nodes: Record<Role, string>): Promise<string> {
    const run = async (role: Role, ...words: string[]): Promise<ContainerInfo> => {
      const spec = ContainerSpec.fromPartial({
        name: this.#ref(role).nameOrId,
        image: this.#image,
        command: [PROGRAM, ...words],
        node: nodes[role],
        limits: { memoryBytes: (role === "server" ? 128 : 64) * MIB, pids: 256, openFiles: 1_024 },
        volumes: role === "server" ? [{ name: this.#name, path: "/data", sizeBytes: 64 * MIB }] : [],
        restart: RestartPolicy.NEVER,
        priority: PRIORITY,
      });
      const { node, why } = await this.#api.call("planRun", { spec });
      if (node === "") throw new Error(`${nodes[role]} cannot take the ${role}: ${why}`);
      const made = await belongings.run(spec);
      return await waitForContainer(made, this.#signal, (signal, see) =>
        untilStarted(this.#api, made, signal, see, false),
      );
    };
    const { address } = await run("server", "serve", "/data/counts");
    await run("client", "ask", withoutPrefix(address));
    await this.#untilChecked();
    return `its client has connected to the server on ${nodes.server}`;
  }

  async move(node: string): Promise<string> {
    await this.#tellClient("SIGUSR1");
    const request = { ...this.#ref("server"), node, mode: MigrationMode.PRECOPY, verify: true };
    const { id } = await this.#api.call("move", MoveRequest.fromPartial(request));
    const { error, figures, from, state } = await untilMoved(this.#api, id, this.#signal);
    if (state !== "finished") throw new Error(`from ${from} to ${node}: ${error}`);
    if (figures?.verified !== true) throw new Error(`the move from ${from} to ${node} was not verified`);
    await this.#check();
    const { blackoutMs, verifyMs } = figures;
    return `from ${from} to ${node}, blackout ${formatDuration(blackoutMs)}, of which ${formatDuration(verifyMs)} verified it`;
  }

  /** Checkpoints the client, because the server has a volume, and a container with a volume cannot have checkpoints. */
  async checkpoint(): Promise<string> {
    await this.#tellClient("SIGUSR1");
    const begun = await this.#api.call("createCheckpoint", { container: this.#ref("client").nameOrId });
    const { blackoutMs, error, state } = await this.#wait("the checkpoint is not complete", (signal) =>
      untilOver(this.#api, begun, signal),
    );
    if (state === "failed") throw new Error(error);
    await this.#check();
    return `blackout ${formatDuration(blackoutMs)}`;
  }

  async sleepAndWake(): Promise<string> {
    const [api, server] = [this.#api, this.#ref("server")];
    const asked = await api.call("setDesired", { ...server, action: "sleep" });
    const { sleep, state } = await waitForContainer(asked, this.#signal, (signal, see) =>
      untilAnswered(api, "sleep", asked, signal, see),
    );
    if (state !== "asleep") throw new Error(sleep?.failure || `the server is ${state} instead of asleep`);
    await this.#check();
    return await this.#wait("the host has not reported the wake", async (signal) => {
      for await (const info of followStream(() => api.stub.watchContainer(server), signal))
        if (info.sleep?.wakeMs) return `a request woke the server in ${formatDuration(info.sleep.wakeMs)}`;
      throw new Error("the server was removed");
    });
  }

  /** Collects the containers' and hosts' messages about a failure, which are lost when the containers are removed. */
  async lastWords(): Promise<string[]> {
    const of = async (role: Role): Promise<string[]> => {
      const { message, node, sleep, state } = await this.#api.call("inspectContainer", this.#ref(role));
      let said = "";
      for await (const { stderr } of messagesOf(
        this.#logs(role, false),
        AbortSignal.timeout(LAST_WORDS_WITHIN_MS),
      ))
        said += Buffer.from(stderr).toString();
      const words = said.split("\n")[0] || sleep?.failure || message || (state === "running" ? "" : state);
      return words === "" ? [] : [`the ${role} on ${node}: ${words}`];
    };
    // The failure itself is reported in any case, and may be that there is no such container.
    return (await Promise.all([of("server"), of("client")].map((words) => words.catch(() => [])))).flat();
  }

  #ref(role: Role): { nameOrId: string } {
    return { nameOrId: `${this.#name}-${role}` };
  }

  #logs(role: Role, follow: boolean) {
    return this.#api.stub.logs({ ...this.#ref(role), follow, tail: -1, timestamps: false });
  }

  async #tellClient(signal: "SIGUSR1" | "SIGUSR2"): Promise<void> {
    await this.#api.call("signalContainer", { ...this.#ref("client"), signal });
  }

  async #check(): Promise<void> {
    await this.#tellClient("SIGUSR2");
    await this.#untilChecked();
  }

  #untilChecked(): Promise<void> {
    const line = `checked ${(this.#checks += 1)}\n`;
    return this.#wait("the client has no answer from the server", async (signal) => {
      let said = "";
      for await (const { stderr, stdout } of followStream(() => this.#logs("client", true), signal)) {
        if (stderr.length > 0) break;
        if ((said += Buffer.from(stdout).toString()).includes(line)) return;
      }
      throw new Error("the program's own check has failed");
    });
  }

  #wait<T>(reason: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const terms = { hint: () => "see 'godwit events'" };
    return patiently(terms, this.#signal, (signal, waitsFor) => {
      waitsFor(reason);
      return work(signal);
    });
  }
}

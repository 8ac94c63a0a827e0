/**
 * Handles the API's calls about kept files: files that a host still has of a container that was restarted
 * elsewhere without them.
 */

import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError, isErrorCode } from "../../../proto/contract/error.ts";
import { lookUp } from "../../../proto/contract/lookup.ts";
import { keptSubject } from "../../../proto/contract/subjects.ts";
import {
  KeptAnswer,
  KeptQuestion,
  type KeptCopy,
  type KeptInfo,
  type ListKeptResponse,
  type RemoveKeptRequest,
  type RemoveKeptResponse,
  type RestoreKeptRequest,
  type RestoreKeptResponse,
  type SetKeepRequest,
  type SetKeepResponse,
} from "../../../proto/gen/godwit/v1/kept.ts";
import { requestId, type Scheduler } from "../../../scheduler/mod.ts";
import { findContainer } from "../find.ts";
import { askAgent } from "../session/agent-request.ts";

export class KeptService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;

  constructor(scheduler: Scheduler, connection: NatsConnection) {
    this.#scheduler = scheduler;
    this.#connection = connection;
  }

  async list(): Promise<ListKeptResponse> {
    const runtime = this.#scheduler.runtime();
    const nodes = Object.keys(this.#scheduler.state().nodes).filter(
      (node) => (runtime.node(node)?.load.keptCopies ?? 0) > 0,
    );
    const silent: string[] = [];
    const answers = await Promise.all(
      nodes.map(async (node) => {
        try {
          const copies = await this.#ask(node, "");
          return copies.map((copy) => ({ copy, node, reason: this.#reasonOf(copy) }));
        } catch (error) {
          silent.push(GodwitError.from(error).message);
          return [];
        }
      }),
    );
    const copies = answers
      .flat()
      .toSorted((a, b) => a.copy.keptAtMs - b.copy.keptAtMs || (a.copy.id < b.copy.id ? -1 : 1));
    return { copies, silent: silent.toSorted(), keepSeconds: this.#scheduler.kept.keepSeconds };
  }

  async remove({ id }: RemoveKeptRequest): Promise<RemoveKeptResponse> {
    const { copy, node } = await this.#find(id);
    await this.#ask(node, copy.id);
    return {};
  }

  async restore({ id, name }: RestoreKeptRequest): Promise<RestoreKeptResponse> {
    const { containers } = this.#scheduler.state();
    // This request was made before, and only its answer was lost.
    const made = containers[requestId() ?? ""];
    if (made !== undefined)
      return {
        containerId: made.id,
        container: made.spec?.name ?? "",
        node: made.allocation?.node ?? made.spec?.node ?? "",
      };
    const { copy, node } = await this.#find(id);
    const present = name === "" ? containers[copy.containerId] : undefined;
    if (present !== undefined) {
      await this.#scheduler.kept.replaceBy(copy.id, node, present.id, copy.spec?.imageDigest ?? "");
      return { containerId: present.id, container: present.spec?.name ?? "", node };
    }
    if (copy.spec === undefined)
      throw new GodwitError(
        "refused",
        `the settings of the container of ${copy.id} are lost, so it cannot be started; copy its files from kept/${copy.id} in the agent's data folder on ${node}`,
      );
    const spec = { ...copy.spec, name: name || copy.spec.name };
    const containerId = await this.#scheduler.kept.createFrom(copy.id, node, spec);
    return { containerId, container: spec.name, node };
  }

  async setKeep({ seconds }: SetKeepRequest): Promise<SetKeepResponse> {
    await this.#scheduler.kept.setKeepSeconds(seconds);
    return { seconds: this.#scheduler.kept.keepSeconds };
  }

  /** Says what became of the container. */
  #reasonOf({ containerId, epoch }: KeptCopy): string {
    const state = this.#scheduler.state();
    if (!Object.hasOwn(state.containers, containerId)) return "the container was removed";
    const { allocation } = findContainer(state, containerId);
    if (allocation === undefined) return "the container is waiting for a node";
    return allocation.epoch > epoch
      ? `the container continued on ${allocation.node} without them`
      : "the container is back on this node";
  }

  async #find(id: string): Promise<KeptInfo & { readonly copy: KeptCopy }> {
    const { copies, silent } = await this.list();
    const named = copies.flatMap((one) =>
      one.copy === undefined ? [] : { id: one.copy.id, one: { ...one, copy: one.copy } },
    );
    const hint = ["'godwit kept ls' lists them", ...silent].join("; ");
    return lookUp(named, id, "kept copy", hint).one;
  }

  async #ask(node: string, remove: string): Promise<KeptCopy[]> {
    const question = KeptQuestion.encode({ remove }).finish();
    const answer = KeptAnswer.decode(await askAgent(this.#connection, keptSubject(node), node, question));
    if (answer.error !== "")
      throw new GodwitError(isErrorCode(answer.errorCode) ? answer.errorCode : "unavailable", answer.error);
    return answer.copies;
  }
}

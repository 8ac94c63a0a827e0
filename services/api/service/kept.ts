/** Handles the API's calls about kept files: files of containers and volumes that were replaced or removed. */

import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError, isErrorCode } from "../../../shared/error.ts";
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
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { isDown, portText, requestId, type Scheduler } from "../../../scheduler/mod.ts";
import { findContainer } from "../find.ts";
import { askAgent } from "../session/agent-request.ts";
import { describeVolume, type KeptMeans, restoreVolume } from "./kept-volumes.ts";
import { type Handlers, inCluster } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

export class KeptService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;
  readonly #means: KeptMeans;

  constructor(means: KeptMeans) {
    this.#means = means;
    this.#scheduler = means.scheduler;
    this.#connection = means.connection;
  }

  async list(): Promise<ListKeptResponse> {
    const runtime = this.#scheduler.runtime();
    const silent: string[] = [];
    const { nodes: all, volumes } = this.#scheduler.state();
    const needsSpares = Object.values(volumes).some(
      ({ node }) => node !== "" && all[node]?.state !== NodeState.READY,
    );
    const nodes = Object.entries(all).flatMap(([node, { state }]) => {
      // A host is switched off only if it has no kept files but spare copies of volumes.
      if (isDown(all[node]) && state !== NodeState.READY) {
        if (needsSpares)
          silent.push(`${node} is off, so its spare copies are not listed: "godwit node wake ${node}"`);
        return [];
      }
      if ((runtime.node(node)?.load.keptCopies ?? 0) > 0) return node;
      if (state === NodeState.READY) return node;
      silent.push(`${node} is lost, so what it keeps is not listed`);
      return [];
    });
    const answers = await Promise.all(
      nodes.map(async (node) => {
        try {
          const copies = await this.#ask(node, {});
          return copies.flatMap((copy) => {
            const info =
              copy.volume === undefined
                ? { node, reason: this.#reasonOf(copy), copy }
                : describeVolume(this.#means, node, copy, copy.volume);
            return info === undefined ? [] : { ...info, copy: info.copy ?? copy };
          });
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

  /** A volume's copy may be the last of its data, so deleting it needs `now`. */
  async remove({ id, now }: RemoveKeptRequest): Promise<RemoveKeptResponse> {
    const { copy, node } = await this.#find(id);
    if (copy.volume !== undefined && now !== true)
      throw new GodwitError(
        "refused",
        `${copy.id} has files of the volume ${copy.volume.name}: add --now to delete them for good`,
      );
    await this.#ask(node, { remove: copy.id });
    return {};
  }

  async restore({ id, name }: RestoreKeptRequest, signal: AbortSignal): Promise<RestoreKeptResponse> {
    const { containers, volumes } = this.#scheduler.state();
    // This request was made before, and only its answer was lost.
    const made = containers[requestId() ?? ""];
    const restored = Object.values(volumes).find((volume) => volume.id === requestId());
    if (restored !== undefined)
      return { containerId: "", container: "", node: restored.node, volume: restored.name };
    if (made !== undefined)
      return {
        volume: "",
        containerId: made.id,
        container: made.spec?.name ?? "",
        node: made.allocation?.node ?? made.spec?.node ?? "",
      };
    const { copy, node } = await this.#find(id);
    if (copy.volume !== undefined)
      return await restoreVolume(this.#means, { copy, node }, copy.volume, name, signal);
    const present = name === "" ? containers[copy.containerId] : undefined;
    if (present !== undefined) {
      await this.#scheduler.kept.replaceBy(copy.id, node, present.id, copy.spec?.imageDigest ?? "");
      return { containerId: present.id, container: present.spec?.name ?? "", node, volume: "" };
    }
    if (copy.spec === undefined)
      throw new GodwitError(
        "refused",
        `the settings of the container of ${copy.id} are lost, so it cannot be started; copy its files from kept/${copy.id} in the agent's data folder on ${node}`,
      );
    const lost = name === "" ? [] : this.#scheduler.kept.lostPorts(copy.spec);
    const ports = copy.spec.ports.filter((port) => !lost.includes(port));
    const refusal = name && this.#scheduler.kept.routesRefusal(copy.spec);
    const spec = {
      ...copy.spec,
      name: name || copy.spec.name,
      ports,
      ...(refusal && { routing: undefined }),
    };
    const notices = [
      lost[0] &&
        `${name} does not publish ${lost.map(portText).join(", ")}, which another container or service has`,
      refusal && `${name} has no routes, because ${refusal}`,
    ];
    const notice = notices.filter(Boolean).join("; ") || undefined;
    const containerId = await this.#scheduler.kept.createFrom(copy.id, node, spec);
    return { containerId, container: spec.name, node, volume: "", notice };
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

  async #ask(node: string, asked: Partial<KeptQuestion>): Promise<KeptCopy[]> {
    const question = KeptQuestion.encode(KeptQuestion.fromPartial(asked)).finish();
    const answer = KeptAnswer.decode(await askAgent(this.#connection, keptSubject(node), node, question));
    if (answer.error !== "")
      throw new GodwitError(isErrorCode(answer.errorCode) ? answer.errorCode : "unavailable", answer.error);
    return answer.copies;
  }
}

export const keptHandlers = (calls: Calls, kept: KeptService) =>
  ({
    listKept: [inCluster("view"), calls.unary(() => kept.list())],
    restoreKept: [inCluster("files"), calls.change((request, signal) => kept.restore(request, signal))],
    removeKept: [inCluster("files"), calls.unary((request) => kept.remove(request))],
    setKeep: [inCluster("admin"), calls.change((request) => kept.setKeep(request))],
  }) satisfies Handlers;

/** Handles the API's calls about checkpoints. */

import {
  CheckpointState,
  type CheckpointInfo,
  type CreateCheckpointRequest,
  type ListCheckpointsRequest,
  type ListCheckpointsResponse,
  type RemoveCheckpointRequest,
  type RemoveCheckpointResponse,
  type RestoreCheckpointRequest,
  type RestoreCheckpointResponse,
} from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { DeepReadonlyState, Scheduler } from "../../../scheduler/mod.ts";
import { lookUpOwn, sight } from "../access/scope.ts";
import { findContainer, findNode, projectOfContainer } from "../find.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

type CheckpointRecord = DeepReadonlyState["checkpoints"][string];

const STATES: Partial<Record<CheckpointState, string>> = {
  [CheckpointState.TAKING]: "taking",
  [CheckpointState.STORED]: "stored",
  [CheckpointState.FAILED]: "failed",
};

type Checkpoints = DeepReadonlyState["checkpoints"];

/** Size in bytes with all that the checkpoint builds upon; 0 while it is not complete. */
const keptBytes = (all: Checkpoints, { baseId, sizeBytes, state }: CheckpointRecord): number => {
  if (state !== CheckpointState.STORED) return 0;
  let bytes = sizeBytes;
  for (let one = all[baseId]; one !== undefined; one = all[one.baseId]) bytes += one.sizeBytes;
  // Hosts report these sizes, and clients cannot decode an answer with a larger number.
  return Math.min(bytes, Number.MAX_SAFE_INTEGER);
};

/** Describes a checkpoint without its key, which only agents get. */
const infoOf = (all: Checkpoints, checkpoint: CheckpointRecord): CheckpointInfo => ({
  id: checkpoint.id,
  container: checkpoint.containerName,
  containerId: checkpoint.containerId,
  state: STATES[checkpoint.state] ?? "",
  source: checkpoint.source,
  keepers: [...checkpoint.keepers],
  reason: checkpoint.reason,
  error: checkpoint.error,
  atMs: checkpoint.startedAtMs,
  sizeBytes: checkpoint.sizeBytes,
  memoryBytes: checkpoint.memoryBytes,
  blackoutMs: checkpoint.blackoutMs,
  baseId: checkpoint.baseId,
  wholeBytes: checkpoint.wholeBytes,
  keptBytes: keptBytes(all, checkpoint),
  criuVersion: checkpoint.criuVersion,
});

export class CheckpointService {
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  async create({ container }: CreateCheckpointRequest): Promise<CheckpointInfo> {
    const found = findContainer(this.#scheduler.state(), container);
    const id = await this.#scheduler.checkpoints.create(found.id);
    const { checkpoints } = this.#scheduler.state();
    const checkpoint = checkpoints[id];
    if (checkpoint === undefined)
      throw new GodwitError(
        "not-found",
        `checkpoint ${id} was created by this request and has since been removed`,
      );
    return infoOf(checkpoints, checkpoint);
  }

  list({ container }: ListCheckpointsRequest): Promise<ListCheckpointsResponse> {
    const state = this.#scheduler.state();
    const id = container === "" ? undefined : findContainer(state, container, { byPrefix: true }).id;
    const sees = sight();
    const checkpoints = Object.values(state.checkpoints)
      .filter(({ containerId }) => sees(projectOfContainer(state, containerId)))
      .filter(({ containerId, superseded }) => !superseded && (id === undefined || containerId === id))
      .toSorted((a, b) => a.startedAtMs - b.startedAtMs || (a.id < b.id ? -1 : 1))
      .map((one) => infoOf(state.checkpoints, one));
    return Promise.resolve({ checkpoints });
  }

  async restore({ id, node }: RestoreCheckpointRequest): Promise<RestoreCheckpointResponse> {
    const { containerName, id: whole } = this.#find(id);
    const to = await this.#scheduler.checkpoints.restore(
      whole,
      ...(node === "" ? [] : [findNode(this.#scheduler.state(), node).name]),
    );
    return { container: containerName, node: to };
  }

  async remove({ id }: RemoveCheckpointRequest): Promise<RemoveCheckpointResponse> {
    await this.#scheduler.checkpoints.remove(this.#find(id).id);
    return {};
  }

  #find(wanted: string): CheckpointRecord {
    const state = this.#scheduler.state();
    const all = Object.values(state.checkpoints).filter(({ superseded }) => !superseded);
    const named = all.map((record) => ({
      id: record.id,
      project: projectOfContainer(state, record.containerId),
      record,
    }));
    return lookUpOwn(named, wanted, "checkpoint", "'godwit checkpoint ls' lists them").record;
  }
}

export const checkpointHandlers = (calls: Calls, checkpoints: CheckpointService) =>
  ({
    createCheckpoint: [inProject("checkpoint"), calls.change((request) => checkpoints.create(request))],
    listCheckpoints: [inProject("view"), calls.unary((request) => checkpoints.list(request))],
    restoreCheckpoint: [inProject("checkpoint"), calls.change((request) => checkpoints.restore(request))],
    removeCheckpoint: [inProject("checkpoint"), calls.change((request) => checkpoints.remove(request))],
  }) satisfies Handlers;

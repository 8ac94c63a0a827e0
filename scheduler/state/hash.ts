/**
 * The canonical encoding of a state: protobuf with every map sorted by key, cut into pieces so that a large
 * state needs no buffer of its size. The joined pieces are one StoredState message, and their SHA-256 is the
 * state's hash. The callers compute it, because this folder imports nothing from Node.js.
 */

import { BinaryWriter } from "@bufbuild/protobuf/wire";
import type { Job } from "../../proto/gen/godwit/v1/job.ts";
import { State, StoredContainer, type Node, type Service } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { compacted, mapsOf, type Cluster } from "./cluster.ts";
import { CompactSpec, sorted, Templates } from "./compact-spec.ts";

/** Fields of StoredState, as field number and wire type. */
const REST_TAG = (1 << 3) | 2;
const TEMPLATE_TAG = (2 << 3) | 2;
const CONTAINER_TAG = (3 << 3) | 2;
const PIECE_BYTES = 256 * 1024;
const PIECE_ENTRIES = 256;

const sortedSpec = <S extends ContainerSpec | undefined>(spec: S): S =>
  spec === undefined ? spec : { ...spec, env: sorted(spec.env), labels: sorted(spec.labels) };

const sortedService = (service: Service): Service => ({
  ...service,
  spec:
    service.spec === undefined ? undefined : { ...service.spec, template: sortedSpec(service.spec.template) },
  history: service.history.map((one) => ({ ...one, template: sortedSpec(one.template) })),
});

const sortedJob = (job: Job): Job => ({
  ...job,
  spec: job.spec && { ...job.spec, template: sortedSpec(job.spec.template) },
});

const withSortedLabels = (node: Node): Node => ({
  ...node,
  labels: sorted(node.labels),
  info: node.info === undefined ? undefined : { ...node.info, labels: sorted(node.info.labels) },
});

function* pieces<T>(
  map: { [key: string]: T },
  wrap: (part: { [key: string]: T }) => Partial<State>,
  canonical: (value: T) => T = (value) => value,
): Generator<Uint8Array> {
  const keys = Object.keys(map).toSorted();
  for (let at = 0; at < keys.length; at += PIECE_ENTRIES) {
    const part: { [key: string]: T } = {};
    for (const key of keys.slice(at, at + PIECE_ENTRIES)) {
      const value = map[key];
      if (value !== undefined) part[key] = canonical(value);
    }
    yield State.encode({ ...EMPTY, ...wrap(part) }).finish();
  }
}

const EMPTY = State.fromPartial({});
/** These maps are encoded in pieces, after the rest of the state. */
const LARGE_MAPS = new Set([
  "nodes",
  "images",
  "containers",
  "migrations",
  "services",
  "jobs",
  "checkpoints",
  "volumes",
]);

function* statePieces({ state }: Pick<Cluster, "state">, withContainers: boolean): Generator<Uint8Array> {
  yield State.encode({
    ...state,
    ...mapsOf(state, (map, name) => (LARGE_MAPS.has(name) ? {} : sorted(map))),
  }).finish();
  yield* pieces(state.nodes, (nodes) => ({ nodes }), withSortedLabels);
  yield* pieces(state.images, (images) => ({ images }));
  if (withContainers) yield* pieces(state.containers, (containers) => ({ containers }));
  yield* pieces(state.migrations, (migrations) => ({ migrations }));
  yield* pieces(state.services, (services) => ({ services }), sortedService);
  yield* pieces(state.jobs, (jobs) => ({ jobs }), sortedJob);
  yield* pieces(state.checkpoints, (checkpoints) => ({ checkpoints }));
  yield* pieces(state.volumes, (volumes) => ({ volumes }));
}

/** Numbers templates in the order of their first use. Templates with the same content get the same number. */
class Numbering {
  readonly #byTemplate = new Map<ContainerSpec, number>();
  readonly #byContent = new Map<string, number>();

  /** @param onNew called with each template that gets a new number */
  of(template: ContainerSpec, onNew: (template: ContainerSpec) => void): number {
    let number = this.#byTemplate.get(template);
    if (number !== undefined) return number;
    // The same template may exist as several objects if its maps were written in different orders.
    const content = JSON.stringify(template);
    number = this.#byContent.get(content);
    if (number === undefined) {
      this.#byContent.set(content, (number = this.#byContent.size + 1));
      onNew(template);
    }
    this.#byTemplate.set(template, number);
    return number;
  }
}

export function* canonicalPieces({ state }: Pick<Cluster, "state">): Generator<Uint8Array> {
  const rest = new BinaryWriter();
  for (const piece of statePieces({ state }, false)) rest.raw(piece);
  const writer = new BinaryWriter();
  writer.uint32(REST_TAG).bytes(rest.finish());
  let bytes = Infinity;
  const numbering = new Numbering();
  const writeTemplate = (template: ContainerSpec): void => {
    const encoded = ContainerSpec.encode(template).finish();
    bytes += encoded.length;
    writer.uint32(TEMPLATE_TAG).bytes(encoded);
  };
  const templates = new Templates();
  for (const id of Object.keys(state.containers).toSorted()) {
    const given = state.containers[id];
    if (given === undefined) continue;
    if (bytes >= PIECE_BYTES) {
      yield writer.finish();
      bytes = 0;
    }
    const container = compacted(state, templates, given);
    const { spec } = container;
    const template = spec instanceof CompactSpec ? numbering.of(spec.template, writeTemplate) : 0;
    const { host } = container;
    const one = StoredContainer.encode(
      { container: container.bare(), name: spec?.name ?? "", template, host },
      scratch,
    ).finish();
    bytes += one.length;
    writer.uint32(CONTAINER_TAG).bytes(one);
  }
  yield writer.finish();
}

/** Reused for all containers, so that its buffer is kept. */
const scratch = new BinaryWriter();

/** Encodes the state in the first format of log snapshots: one State message. */
export const firstFormatPieces = (cluster: Pick<Cluster, "state">): Iterable<Uint8Array> =>
  statePieces(cluster, true);

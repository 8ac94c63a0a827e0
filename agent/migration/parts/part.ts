/** The contract of a part: one kind of a container's state, as the source of a move or a checkpoint copies it. */

import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import type { MigrationHost } from "../migration-host.ts";
import type { Amounts } from "../../model/forecast.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { MemorySample } from "../forecast/memory-sample.ts";
import type { Copy } from "../copy/copy-job.ts";
import type { Crowd } from "../crowd/outgoing-crowd.ts";
import type { AtRest } from "../copy/freeze-processes.ts";
import type { InTurn } from "../../stream/sender.ts";

export interface PartKind<P extends Part = Part> {
  /** Measures what there is to copy, and leaves the container undisturbed. The forecast adds up what all parts say. */
  estimate(subject: Subject): Amounts | Promise<Amounts>;
  open(copy: Copy): P | Promise<P>;
}

/** source/freeze-order.ts defines what each part does while the container is frozen. */
export interface Part {
  /** Sends what the other end lacks, while the container runs. */
  copy?(): Promise<unknown>;
  /** Does whatever can be done before the freeze, which follows soon. */
  settle?(): Promise<void>;
  /** Ends what `open` has begun, whether or not the copy has succeeded. */
  undo?(): Promise<void> | void;
}

/** A frozen container, as its parts see it. */
export interface Frozen {
  readonly pids: readonly number[];
  readonly atRest: AtRest;
  /** CRIU does not see the crowd. Its siblings are among `pids`. */
  readonly crowd: Crowd | undefined;
  readonly inTurn: InTurn;
}

/** A part's fields of the description that ends the stream. */
export type Described = Partial<CheckpointDescription>;

/** A running container whose move is to be forecast. */
export interface Subject {
  readonly host: Pick<MigrationHost, "cgroups" | "config" | "crowdProgram" | "volumes" | "writeTracking">;
  readonly runtime: ContainerRuntime;
  readonly spec: ContainerSpec | undefined;
  readonly to: string;
  readonly sample: MemorySample;
  readonly signal: AbortSignal;
}

/** Says what the declaration of a setting consists of. `all.ts` has the table of them. */

import type { ContainerSpec } from "../gen/godwit/v1/spec.ts";
import type { Flag, FlagOption, GivenFlags } from "./flag.ts";
import type { Key } from "./key.ts";

/** How users write a value. */
export interface Form<V> {
  /** The flags of `run`. Undefined means that there is none. */
  readonly flag: Flag<V> | undefined;
  /** The keys in service files, applications and `x-godwit`, under which `diff` shows the value too. */
  readonly key: Key<V> | undefined;
  /** The value when the flag or the key is left out, if that is not protobuf's default. */
  readonly absent?: V;
  /** Users give this value to remove the setting. The field is then absent. */
  readonly none?: V;
  /** Explains the key in the reference, in Markdown, if the flag's help does not. */
  readonly meaning?: string;
  /** A group of settings has its flags and keys from this table. */
  readonly members?: object;
}

/** How users write and update the field of a message M whose type is V. */
export interface Field<V, M> extends Form<NonNullable<V>> {
  /** See `jointly`. */
  readonly joint?: Form<Partial<M>>;
  /** Without this, `update` has the flags of `run` unless the setting never changes, and they replace the value. */
  readonly update?: Update<V>;
}

export interface Update<V> {
  readonly options: readonly FlagOption[];
  /** Every update calls this, also one that gives none of the options. */
  readonly apply: (before: V, given: GivenFlags) => V;
}

/** The lines of `inspect` by their titles. Those without a text are left out. */
export type Rows = Readonly<Record<string, string | undefined>>;

/** Declares a field of a container's spec, or of a group within it. */
export interface Member<V, M> extends Field<V, M> {
  /** Schedulers of the release before would drop the value, so all but the default is refused during an upgrade. */
  readonly isNew?: true | ((value: NonNullable<V>) => boolean);
  /** Throws `invalid`. The state machine runs it on old entries of the log too, so it must never become stricter. */
  readonly check?: (value: NonNullable<V>, message: M) => void;
  /** Returns the setting's fields in the JSON of `inspect`. The default is the value under the field's name. */
  readonly json?: (value: V) => object;
  readonly rows?: (value: V, message: M) => Rows;
}

/** How a new value reaches the containers that exist. Most settings use one of the constants below. */
export interface Change {
  /** A "live" change takes effect while the container runs, and a "restart" change at its next start. */
  readonly effect: "live" | "restart" | "never";
  /**
   * The replicas of a service take over a value "in-place" only if it cannot break them, and are otherwise replaced.
   * With "none", each replica has a value of its own.
   */
  readonly replicas: ReplicaChange | ((before: ContainerSpec, after: ContainerSpec) => ReplicaChange);
  /**
   * The host "stores" the value in its record of the container, also "reads" it from there whenever it needs it, or
   * "sets" it in the kernel (agent/model/amendment.ts). For the last two, an update waits for the host.
   */
  readonly host?: "stores" | "reads" | "sets";
  /** These parts of the value change at a restart, unlike the rest. Events and messages give their names. */
  readonly restartParts?: Readonly<Record<string, (spec: ContainerSpec) => unknown>>;
  /** Replaces the plain comparison of the two values in an update. */
  readonly isSame?: (before: ContainerSpec, after: ContainerSpec) => boolean;
}
export type ReplicaChange = "none" | "in-place" | "rolling";

/** For a setting that cannot change, because the container's placement, files or checkpoints depend on it. */
export const FIXED: Change = { effect: "never", replicas: "rolling" };
export const AT_RESTART: Change = { effect: "restart", replicas: "rolling" };
/** The new value works as soon as the log has it. */
export const READ_BY_SCHEDULER: Change = { effect: "live", replicas: "in-place" };
export const STORED_BY_HOST: Change = { ...READ_BY_SCHEDULER, host: "stores" };
export const READ_BY_HOST: Change = { ...READ_BY_SCHEDULER, host: "reads" };
export const SET_BY_HOST: Change = { effect: "live", replicas: "rolling", host: "sets" };

/** The compiler reports each field of M that has no entry in such a table. */
export type Table<M> = { readonly [F in keyof Required<M>]: Field<M[F], M> };
export type Members<M, More = unknown> = { readonly [F in keyof Required<M>]: Member<M[F], M> & More };
export type Settings = Members<ContainerSpec, { readonly change: Change }>;

/** This is the `json` of a setting that `inspect` leaves out. */
export const HIDDEN = (): object => ({});

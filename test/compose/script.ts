/** A script is what an operator does with an application, step by step. It runs on Docker and on Godwit. */

import { readFileSync } from "node:fs";

import { parse } from "yaml";

export type Mapping = Record<string, unknown>;

/** The keys of a step are carried out in this order, and then the containers are probed. */
export interface Step {
  /** Commands that run in the first container of a service. */
  readonly inside?: Readonly<Record<string, string>>;
  /** A command that runs in the application's folder. */
  readonly here?: string;
  readonly rename?: readonly [from: string, to: string];
  readonly restart?: string;
  readonly stop?: string;
  /** The service's program exits with 1. */
  readonly crash?: string;
  readonly down?: true | "volumes";
  /** These are merged into the top of the file. */
  readonly top?: Mapping;
  /** These services are merged into the file, where null removes a key, and the file is applied. */
  readonly up?: Mapping;
  readonly prune?: true;
}

/** Each fact is a line such as "web-1 file /m/a 644 0:0 text". */
export type Facts = readonly string[];

export const writtenScripts = (): Record<string, Step[]> =>
  parse(readFileSync(new URL("scripts.yaml", import.meta.url), "utf8")) as Record<string, Step[]>;

export interface Engine {
  /** Returns whether the command has succeeded. */
  up(application: string, folder: string, prune: boolean): Promise<boolean>;
  down(application: string, folder: string, volumes: boolean): Promise<unknown>;
  /** Frees what `down` leaves of mounted folders, if they take room outside the application's folder. */
  removeBinds?(application: string): Promise<void>;
  /** Returns names such as "web-1", each with the engine's own name for that container. */
  running(application: string): Promise<Map<string, string>>;
  act(action: "restart" | "stop", container: string): Promise<unknown>;
  sh(container: string, script: string): Promise<string>;
  /** Runs a command on a host. */
  onHost(command: readonly string[]): Promise<string>;
}

/**
 * The scheduler's interface for kept files: files of replaced copies of containers, which hosts keep for some
 * days.
 */

import type { ContainerSpec } from "../proto/gen/godwit/v1/spec.ts";

export interface KeptFiles {
  readonly keepSeconds: number;
  /** Sets how long hosts keep files; 0 means the default. */
  setKeepSeconds(seconds: number): Promise<void>;
  /**
   * Creates a container of `spec` that starts with the kept files, on the node that has them. Resolves with
   * its id.
   */
  createFrom(copy: string, node: string, spec: ContainerSpec): Promise<string>;
  /** Restarts a stopped container with the kept files and their image, on the node that has them. */
  replaceBy(copy: string, node: string, containerId: string, imageDigest: string): Promise<void>;
}

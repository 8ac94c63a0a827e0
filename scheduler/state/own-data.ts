/**
 * The API mounts a volume at each VOLUME of an image. Containers from before version 0.5 lack it, and so do those that
 * cannot have volumes. Their own files then hold data, which nothing may give up unasked. Pure.
 */

import { type Mounting, unmountedVolumes } from "../../proto/contract/image-volumes.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { imageOf } from "./image-of.ts";

export interface WithImages {
  readonly state: {
    readonly images: Readonly<
      Record<string, { readonly digest: string } & NonNullable<Parameters<typeof unmountedVolumes>[1]>>
    >;
  };
}

type Spec = (Mounting & Pick<ContainerSpec, "image" | "imageDigest">) | undefined;

/** Returns the folders with data among the own files of a container with this specification. */
export const ownDataOf = (cluster: WithImages, spec: Spec): string[] =>
  spec === undefined ? [] : unmountedVolumes(spec, imageOf(cluster, spec));

export const hasOwnData = (cluster: WithImages, spec: Spec): boolean => ownDataOf(cluster, spec).length > 0;

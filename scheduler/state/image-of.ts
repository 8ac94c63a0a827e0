import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";

/** Returns the image that a container was created from, even if its name now stands for another image. */
export const imageOf = <I extends { readonly digest: string }>(
  cluster: { readonly state: { readonly images: Readonly<Record<string, I>> } },
  spec: Pick<ContainerSpec, "image" | "imageDigest">,
): I | undefined => {
  const named = cluster.state.images[spec.image];
  return named?.digest === spec.imageDigest ? named : cluster.state.images[spec.imageDigest];
};

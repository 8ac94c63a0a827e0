/** The errors for names that a request contains and the cluster does not know. */

import { GodwitError } from "../../shared/error.ts";
import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";

export const knownContainer = ({ state }: Cluster, id: string): Container => {
  const container = state.containers[id];
  if (container === undefined) throw new GodwitError("not-found", `there is no container ${id}`);
  return container;
};

export const unknownImage = (name: string): GodwitError =>
  new GodwitError("not-found", `there is no image ${name}: import it first ("godwit image import")`);

export const unknownNode = (name: string): GodwitError =>
  new GodwitError("not-found", `there is no node ${name}: "godwit node ls" lists them`);

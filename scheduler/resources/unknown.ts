/** The errors for names that a request contains and the cluster does not know. */

import { GodwitError } from "../../shared/error.ts";

export const unknownContainer = (id: string): GodwitError =>
  new GodwitError("not-found", `there is no container ${id}`);

export const unknownImage = (name: string): GodwitError =>
  new GodwitError("not-found", `there is no image ${name}: import it first ("godwit image import")`);

export const unknownNode = (name: string): GodwitError =>
  new GodwitError("not-found", `there is no node ${name}: "godwit node ls" lists them`);

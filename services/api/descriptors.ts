/** Reads the description of the API's calls and messages that `npm run proto` writes. */

import { readFileSync } from "node:fs";

import { createFileRegistry, type DescService, fromBinary } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";

import { GodwitError } from "../../shared/error.ts";

export const DESCRIPTORS = new URL("../../proto/gen/godwit.binpb", import.meta.url);

let service: DescService | undefined;

/** The file is parsed at the first call, so that it does not delay the start. */
export function describedService(): DescService {
  service ??= createFileRegistry(fromBinary(FileDescriptorSetSchema, readFileSync(DESCRIPTORS))).getService(
    "godwit.v1.Godwit",
  );
  if (service === undefined) throw new GodwitError("internal", `${DESCRIPTORS.pathname} lacks the API`);
  return service;
}

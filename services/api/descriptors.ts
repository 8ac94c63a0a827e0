/** Reads the description of the API's calls and messages that `npm run proto` writes. */

import { readFileSync } from "node:fs";

import { createFileRegistry, type FileRegistry, fromBinary } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";

export const DESCRIPTORS = new URL("../../proto/gen/godwit.binpb", import.meta.url);

let registry: FileRegistry | undefined;

/** The file is parsed at the first call, so that it does not delay the start. */
export const descriptors = (): FileRegistry =>
  (registry ??= createFileRegistry(fromBinary(FileDescriptorSetSchema, readFileSync(DESCRIPTORS))));

/** Adds gRPC server reflection (v1 and v1alpha), from the descriptor set that `npm run proto` writes. */

import { readFileSync } from "node:fs";
import { BinaryReader } from "@bufbuild/protobuf/wire";
import type { Server } from "@grpc/grpc-js";
import { ReflectionService } from "@grpc/reflection";
import { DESCRIPTORS } from "./descriptors.ts";

export function addReflection(server: Server): void {
  // The service only reads the files' descriptors out of a package definition, so it is given nothing else.
  const definition = {
    format: "Protocol Buffer 3 DescriptorProto",
    type: {},
    fileDescriptorProtos: fileDescriptors(readFileSync(DESCRIPTORS)),
  };
  const definitions = { godwit: definition } as unknown as ConstructorParameters<typeof ReflectionService>[0];
  new ReflectionService(definitions).addToServer(server);
}

/** Returns the `file` fields of a FileDescriptorSet (google/protobuf/descriptor.proto), each as its encoded bytes. */
function fileDescriptors(set: Uint8Array): Buffer[] {
  const reader = new BinaryReader(set);
  const files: Buffer[] = [];
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    if (field === 1) files.push(Buffer.from(reader.bytes()));
    else reader.skip(wireType);
  }
  return files;
}

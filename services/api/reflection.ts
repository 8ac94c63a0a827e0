/** Adds gRPC server reflection (v1 and v1alpha), from the descriptor set that `npm run proto` writes. */

import { readFileSync } from "node:fs";
import { BinaryReader } from "@bufbuild/protobuf/wire";
import type { Server } from "@grpc/grpc-js";
import { ReflectionService } from "@grpc/reflection";
import { DESCRIPTORS } from "./descriptors.ts";

/** Indexing the descriptors would be a sixth of the API's start, so it waits for the first client that asks. */
export function addReflection(server: Server): void {
  let indexed: Service[] | undefined;
  for (const [at, [definition]] of servicesFor([]).entries())
    server.addService(definition, {
      ServerReflectionInfo: (call: unknown) => {
        indexed ??= servicesFor(fileDescriptors(readFileSync(DESCRIPTORS)));
        (indexed[at]?.[1]["ServerReflectionInfo"] as ((call: unknown) => void) | undefined)?.(call);
      },
    });
}

type Service = Parameters<Server["addService"]>;

function servicesFor(fileDescriptorProtos: Buffer[]): Service[] {
  // The service only reads the files' descriptors out of a package definition, so it is given nothing else.
  const godwit = { format: "Protocol Buffer 3 DescriptorProto", type: {}, fileDescriptorProtos };
  const definitions = { godwit } as unknown as ConstructorParameters<typeof ReflectionService>[0];
  const services: Service[] = [];
  new ReflectionService(definitions).addToServer({ addService: (...service) => void services.push(service) });
  return services;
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

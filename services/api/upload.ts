/** Reads a client's stream that consists of a header and then data. */

import { GodwitError } from "../../shared/error.ts";

interface UploadPart<Header> {
  readonly part?:
    | { readonly $case: "header"; readonly value: Header }
    | { readonly $case: "data"; readonly value: Buffer }
    | undefined;
}

export async function splitUpload<Header>(
  requests: AsyncIterable<UploadPart<Header>>,
): Promise<{ header: Header; data: AsyncGenerator<Buffer> }> {
  const parts = requests[Symbol.asyncIterator]();
  const first = await parts.next();
  if (first.done === true || first.value.part?.$case !== "header")
    throw new GodwitError("invalid", "the first message of an import must be its header");
  async function* data(): AsyncGenerator<Buffer> {
    for (;;) {
      const next = await parts.next();
      if (next.done === true) return;
      if (next.value.part?.$case !== "data")
        throw new GodwitError("invalid", "after the header, an import may contain only data");
      yield next.value.part.value;
    }
  }
  return { header: first.value.part.value, data: data() };
}

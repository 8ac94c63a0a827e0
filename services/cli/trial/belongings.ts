/** Makes the image, the containers and the volumes of a trial, and removes them again. */

import { readFileSync } from "node:fs";

import type { ContainerInfo, ImageInfo, ImportImageHeader } from "../../../proto/gen/godwit/v1/api.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { tarOfFile } from "../../../shared/tar/write.ts";
import { ending } from "../failure.ts";
import { waitForContainer } from "../patience.ts";
import { upload } from "../../local/upload.ts";
import { gone } from "../verb/lifecycle.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import { failed, type Finding, warning } from "../../../proto/contract/verdict.ts";
import { lastAddress } from "../../local/connect.ts";

export const PROGRAM = "/godwit-trial";
const NEVER = new AbortController().signal;

export const reasonOf = (error: unknown): string => ending(error, lastAddress.value).line;

/** Each cleanup is registered before its resource is created, because a call whose answer is lost may have created it. */
export class Belongings implements AsyncDisposable {
  readonly #api: ApiClient;
  readonly #report: (finding: Finding) => void;
  readonly #removals = new AsyncDisposableStack();

  /** @param report is called for each resource that could not be removed */
  constructor(api: ApiClient, report: (finding: Finding) => void) {
    this.#api = api;
    this.#report = report;
  }

  async importImage(name: string, programPath: string): Promise<void> {
    const api = this.#api;
    // All trials have the same layer, so hosts cache it only once.
    const chunks = tarOfFile(PROGRAM.slice(1), readFileSync(programPath), { mode: 0o755 });
    this.#note(`image rm ${name}`, async () => {
      const { images } = await api.call("listImages", {});
      if (!images.some((image) => image.name === name)) return;
      const { notice } = await api.call("removeImage", { name });
      if (notice) this.#report({ check: "clean-up", ...warning(notice, "") });
    });
    await upload<ImportImageHeader, ImageInfo>(
      (done) => api.stub.importImage(done),
      { name, format: "tar", config: undefined },
      { chunks, totalBytes: 0 },
    );
  }

  async run(spec: ContainerSpec): Promise<ContainerInfo> {
    const api = this.#api;
    for (const { name } of spec.volumes)
      this.#note(`volume rm --now ${name}`, async () => {
        const { notices } = await api.call("removeVolume", { name, now: true });
        for (const notice of notices) this.#report({ check: "clean-up", ...warning(notice, "") });
      });
    this.#note(`rm -f ${spec.name}`, async () => {
      const info = await api.call("inspectContainer", { nameOrId: spec.name });
      await api.call("removeContainer", { nameOrId: info.id, force: true });
      await waitForContainer(info, NEVER, (signal, see) => gone(api, info, signal, see));
    });
    return await api.call("run", { spec });
  }

  #note(command: string, remove: () => Promise<void>): void {
    this.#removals.defer(() =>
      remove().catch((error: unknown) => {
        if (isCallFailure(error) && error.code === GRPC.notFound) return;
        this.#report({ check: "clean-up", ...failed(reasonOf(error), `run 'godwit ${command}'`) });
      }),
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#removals.disposeAsync();
  }
}

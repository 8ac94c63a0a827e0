/** Carries out the API's calls about kept files; `apply` makes the final decision. */

import { GodwitError } from "../../../shared/error.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { idFrom, type Machine } from "../../log/machine.ts";
import { checkSpec } from "../../model/spec-check.ts";
import { command } from "../../plan/command.ts";
import type { KeptFiles } from "../../public-kept.ts";
import { imageOf } from "../images/commands.ts";
import { keepSeconds } from "./commands.ts";
import { nextEpoch, type Cluster } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { allow } from "../allow.ts";
import { asRequested, requestId } from "../../leader/requests/request.ts";
import { unknownContainer } from "../unknown.ts";

export class KeptOperations implements KeptFiles {
  readonly #cluster: Cluster;
  readonly #proposeCommand: (command: Command) => Promise<Outcome>;
  readonly #machine: Machine;

  constructor(cluster: Cluster, propose: (command: Command) => Promise<Outcome>, machine: Machine) {
    this.#cluster = cluster;
    this.#proposeCommand = propose;
    this.#machine = machine;
  }

  async #propose(proposed: Command): Promise<void> {
    allow(await this.#proposeCommand(asRequested(proposed)));
  }

  get keepSeconds(): number {
    return keepSeconds(this.#cluster);
  }

  async setKeepSeconds(seconds: number): Promise<void> {
    await this.#propose(command("keepSet", { seconds }));
  }

  async createFrom(copy: string, node: string, given: ContainerSpec): Promise<string> {
    const spec = { ...given, node };
    checkSpec(spec);
    // The kept files are changes to this image, not to a later one of the same name.
    if (imageOf(this.#cluster, spec) === undefined)
      throw new GodwitError(
        "not-found",
        `the image of these files, ${spec.image} (${spec.imageDigest}), was removed: import it again`,
      );
    const id = requestId() ?? idFrom(this.#machine);
    await this.#propose(command("containerCreated", { id, spec, keptCopy: copy }));
    return id;
  }

  async replaceBy(copy: string, node: string, containerId: string, imageDigest: string): Promise<void> {
    const container = this.#cluster.state.containers[containerId];
    if (container === undefined) throw unknownContainer(containerId);
    const image = ["", container.spec?.imageDigest].includes(imageDigest) ? {} : { imageDigest };
    await this.#propose(
      command("keptCopyRestored", {
        containerId,
        copy,
        node,
        epoch: nextEpoch(container),
        checksRoom: true,
        ...image,
      }),
    );
  }
}

/** Kept files: the files of replaced copies of containers, which hosts keep for some days. */

import { GodwitError } from "../../../shared/error.ts";
import type { ContainerSpec, PublishedPort } from "../../../proto/gen/godwit/v1/spec.ts";
import { portText } from "../../../proto/settings/check/placement.ts";
import { checkSpec } from "../../model/spec-check.ts";
import { command } from "../../state/command.ts";
import { nextEpoch } from "../../state/cluster.ts";
import { imageOf } from "../../state/image-of.ts";
import { CHECKS_PORTS, portsCheck } from "../../state/port-owners.ts";
import { withoutVersions } from "../../state/secret-versions.ts";
import { Operations } from "../operations.ts";
import { knownContainer } from "../unknown.ts";
import { keepSeconds } from "../../state/rules/kept.ts";
import { withoutSlot } from "../../../proto/contract/isolation.ts";
import { routesCheck } from "../../state/route-owners.ts";

export class KeptOperations extends Operations {
  get keepSeconds(): number {
    return keepSeconds(this.cluster);
  }

  /** Sets how long hosts keep files; 0 means the default. */
  async setKeepSeconds(seconds: number): Promise<void> {
    await this.propose(command("keepSet", { seconds }));
  }

  /**
   * Creates a container of `spec` that starts with the kept files, on the node that has them. Resolves with
   * its id.
   */
  async createFrom(copy: string, node: string, given: ContainerSpec): Promise<string> {
    const spec = { ...withoutSlot(withoutVersions(given)), node };
    checkSpec(spec);
    // The kept files are changes to this image, not to a later one of the same name.
    if (imageOf(this.cluster, spec) === undefined)
      throw new GodwitError(
        "not-found",
        `the image of these files, ${spec.image} (${spec.imageDigest}), was removed: import it again`,
      );
    const id = this.context.requestId() ?? this.context.newId();
    const [lost] = this.lostPorts(spec);
    if (lost !== undefined)
      throw new GodwitError(
        "refused",
        `port ${portText(lost)} belongs to another container or service: --name restores the container without it`,
      );
    const refusal = this.isRequestDone ? undefined : this.routesRefusal(spec);
    if (refusal !== undefined)
      throw new GodwitError("refused", `${refusal}; --name restores the container without routes`);
    await this.propose(command("containerCreated", { id, spec, keptCopy: copy, ...CHECKS_PORTS }));
    return id;
  }

  /** Returns those ports of a kept container that another container or service has. */
  lostPorts(spec: ContainerSpec): PublishedPort[] {
    const isLost = (port: PublishedPort): boolean =>
      portsCheck(this.cluster, { kind: "container", id: "" }, { ...spec, ports: [port] }) !== undefined;
    return spec.ports.filter(isLost);
  }

  /** Returns why a kept container cannot have its routes any more; undefined means that it can. */
  routesRefusal(spec: ContainerSpec): string | undefined {
    return routesCheck(this.cluster, { kind: "container", id: "", spec })?.message;
  }

  /** Restarts a stopped container with the kept files and their image, on the node that has them. */
  async replaceBy(copy: string, node: string, containerId: string, imageDigest: string): Promise<void> {
    const container = knownContainer(this.cluster, containerId);
    const image = ["", container.spec?.imageDigest].includes(imageDigest) ? {} : { imageDigest };
    await this.propose(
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

/** The ingress: the proxy that serves routes, and its settings. */

import type { IngressSettings } from "../../../proto/gen/godwit/v1/ingress.ts";
import type { Container } from "../../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../../state/command.ts";
import { CHECKS_PORTS, portsCheck } from "../../state/port-owners.ts";
import { type DeclaredRoute, declaredRoutesOf } from "../../state/routes.ts";
import { allow, Operations } from "../operations.ts";

export class IngressOperations extends Operations {
  /** The API sets this function, because only the API talks to the proxy. */
  warnings = (): { text: string; projects: string[] }[] => [];

  routes(): DeclaredRoute[] {
    return declaredRoutesOf(this.cluster.state, this.cluster.index.routed);
  }

  containersOf({ isService, name }: DeclaredRoute): Container[] {
    const { index, state } = this.cluster;
    const ids = isService ? (index.ofService.get(name) ?? []) : [index.idByName.get(name) ?? ""];
    return [...ids].flatMap((id) => state.containers[id] ?? []);
  }

  /** Throws if something is in the way of a new proxy. */
  checkFree(spec: ContainerSpec): void {
    if (this.cluster.index.idByName.has(spec.name))
      allow({ code: "exists", message: `the container ${spec.name} is not the proxy: remove it first` });
    const advice = "the proxy needs it, so replace that port with a route";
    allow(portsCheck(this.cluster, { kind: "container", id: "" }, spec, { ...CHECKS_PORTS, advice }));
  }

  /** Without settings, this turns the ingress off and removes the proxy. */
  async set(settings: IngressSettings | undefined): Promise<void> {
    await this.propose(command("ingressSet", { settings }));
  }
}

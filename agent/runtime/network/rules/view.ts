/** All inputs from which a host's rules are generated. */

import type { DesiredAllocation } from "../../../../proto/gen/godwit/v1/agent.ts";
import type { Directory } from "../../../../proto/contract/directory-reader.ts";
import type { Guards } from "../forwarding/forwarding.ts";

export interface HostView {
  /** This node's address on the container network, without prefix length. */
  readonly nodeAddress: string;
  readonly directory: Directory;
  readonly allocations: readonly DesiredAllocation[];
  /** The host's end of each container's link, by the container's id. */
  readonly links: ReadonlyMap<string, string>;
  /** Containers that have just left. One that was in a handshake repeats its SYN through this host; see ../moving-flows.ts. */
  readonly departed: readonly string[];
  /** Addresses of all nodes and nats-servers on the hosts' own network. */
  readonly hosts: readonly string[];
  /** Addresses of all nodes, which alone may use the tunnel. */
  readonly peers: readonly string[];
  readonly guards: Guards;
  /** Ports on which programs of this host listen, such as "tcp . 22". */
  readonly listening: readonly string[];
  /** The tunnel's VNI, which distinguishes its packets from those of other VXLANs. */
  readonly vni: number;
}

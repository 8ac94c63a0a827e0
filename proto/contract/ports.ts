/** The default ports of Godwit's daemons. */

export const PORTS = {
  nats: 4222,
  /** Between nats-servers. */
  natsRoutes: 6222,
  /** UDP: hosts ask each other to vouch for their leases while no scheduler answers. */
  lease: 4223,
  /** TCP: the other end of a move connects here, where the cluster allows direct links. */
  direct: 4223,
  wireGuard: 4224,
  /** On the node's address, so that port 53 stays free for the host's own programs. */
  resolver: 4753,
  /** IANA's port for VXLAN, which the tunnels between hosts use. No container can publish it. */
  vxlan: 4789,
  api: 7443,
  join: 7444,
  /** Orders from one machine to another. */
  machine: 7445,
  webUi: 7446,
  /** Metrics are off by default. The manual suggests these ports for them. */
  apiMetrics: 7447,
  agentMetrics: 7448,
} as const;

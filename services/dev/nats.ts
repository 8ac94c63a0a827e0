/** Writes the configuration of a cluster's nats-servers. */

import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { rightsOf, SCHEDULER_USER } from "../../proto/contract/nats-rights.ts";
import { agentUser } from "../../proto/contract/subjects.ts";
import { type ClusterPlan } from "./plan.ts";
import { PORTS } from "../../proto/contract/ports.ts";
import { ROUTE_PINGS } from "../../shared/net/nats-patience.ts";

/** The user as which nats-servers connect to each other. */
const ROUTE_USER = "route";
export const passwordFile = (plan: ClusterPlan, user: string): string => join(plan.secretsDir, user);

/** Writes the servers' configurations and one password file for each user, all of them 0600. */
export function writeNatsConfig(plan: ClusterPlan): void {
  const users = [SCHEDULER_USER, ...plan.nodes.map(({ name }) => agentUser(name))].map((user) => {
    const password = randomBytes(24).toString("base64url");
    writeFileSync(passwordFile(plan, user), password, { mode: 0o600 });
    return { user, password, permissions: rightsOf(user) };
  });
  const template = readFileSync(join(import.meta.dirname, "../../deploy/nats/dev.conf"), "utf8");
  const routePassword = randomBytes(24).toString("base64url");
  for (const { address, configPath, name, storeDir } of plan.servers) {
    const values: { readonly [name: string]: string } = {
      name: plan.servers.length === 1 ? `godwit-dev-${plan.key}` : name,
      listen: `${address}:${PORTS.nats}`,
      store: storeDir,
      users: JSON.stringify(users, null, 2), // the configuration language accepts JSON
    };
    const text = template.replace(/%\((\w+)\)/g, (whole, key: string) => values[key] ?? whole);
    writeFileSync(configPath, text + clusterSection(plan, address, routePassword), { mode: 0o600 });
  }
}

/** Makes the section that connects the servers; empty for a single server. */
function clusterSection(plan: ClusterPlan, own: string, password: string): string {
  if (plan.servers.length === 1) return "";
  const others = plan.servers.filter(({ address }) => address !== own);
  const section = {
    name: `godwit-dev-${plan.key}`,
    listen: `${own}:${PORTS.natsRoutes}`,
    authorization: { user: ROUTE_USER, password, timeout: 5 },
    ...ROUTE_PINGS,
    routes: others.map(({ address }) => `nats://${ROUTE_USER}:${password}@${address}:${PORTS.natsRoutes}`),
  };
  return `cluster ${JSON.stringify(section, null, 2)}\n`;
}

/** The server logs this when clients can connect. */
export const NATS_READY = "Server is ready";

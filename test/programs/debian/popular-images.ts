/**
 * Gives twenty of the programs images in the shape of their popular ones on Docker Hub: an entrypoint script, a user
 * by name, volumes, an exposed port and a health check.
 */

import { ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import type { TestCluster } from "../../e2e/cluster.ts";
import type { Program } from "./catalogue.ts";

interface Shape {
  readonly port: number;
  /** Without a user, the entrypoint sets the program up as root. With one, that is done when the image is built. */
  readonly user?: string;
  readonly volumes?: string[];
  readonly stopSignal?: string;
}

export const SHAPES: Readonly<Record<string, Shape>> = {
  apache2: { port: 80, stopSignal: "SIGWINCH" },
  bind9: { port: 53, volumes: ["/var/cache/bind"] },
  "caddy (Go)": { port: 80, user: "caddy", volumes: ["/var/lib/caddy"] },
  "docker-registry (Go)": { port: 5000, volumes: ["/var/lib/docker-registry"] },
  "etcd (Go)": { port: 2379, user: "etcd", volumes: ["/var/lib/etcd"] },
  haproxy: { port: 80, stopSignal: "SIGUSR1" },
  "Java with ZGC": { port: 8080 },
  lighttpd: { port: 80, volumes: ["/var/www"] },
  MariaDB: { port: 3306, user: "mysql", volumes: ["/var/lib/mysql"] },
  mosquitto: { port: 1883, user: "mosquitto", volumes: ["/var/lib/mosquitto"] },
  nginx: { port: 80, stopSignal: "SIGQUIT" },
  OpenLDAP: { port: 389, volumes: ["/var/lib/ldap"] },
  PostgreSQL: {
    port: 5432,
    user: "postgres",
    volumes: ["/var/lib/postgresql", "/run/postgresql"],
    stopSignal: "SIGINT",
  },
  "prometheus (Go)": { port: 9090, user: "prometheus", volumes: ["/var/lib/prometheus"] },
  "puma (Ruby)": { port: 9292, user: "nobody" },
  "rabbitmq (Erlang)": { port: 5672, volumes: ["/var/lib/rabbitmq"] },
  redis: { port: 6379, user: "redis", volumes: ["/var/lib/redis"] },
  squid: { port: 3128, volumes: ["/var/spool/squid"] },
  "starman (Perl)": { port: 5000, user: "nobody" },
  Tomcat: { port: 8080 },
};

/** Builds the image "shaped" on top of the image "servers". */
export async function buildShaped(
  cluster: TestCluster,
  { start }: Program,
  { port, stopSignal = "", user = "", volumes = [] }: Shape,
): Promise<void> {
  const at = start.lastIndexOf("exec ");
  const [setUp, command] = [start.slice(0, at), start.slice(at)];
  const build = [
    'echo "$0" >/docker-entrypoint.sh; chmod 755 /docker-entrypoint.sh',
    ...(user === "" ? [] : [setUp, ...volumes.map((path) => `mkdir -p ${path}; chown ${user} ${path}`)]),
  ];
  const config = ImageConfig.create({
    entrypoint: ["/docker-entrypoint.sh"],
    cmd: ["bash", "-c", command],
    user,
    volumes,
    stopSignal,
    exposedPorts: [`${port}/tcp`],
    health: {
      probe: { $case: "command", value: { arguments: ["nc", "-z", "localhost", String(port)] } },
      intervalMs: 2_000,
      startPeriodMs: 120_000,
    },
  });
  await cluster.must("run", "--node", "n1", "builder", "servers", "--", "sleep", "9999");
  try {
    await cluster.must(
      "exec",
      "builder",
      "--",
      "bash",
      "-ec",
      build.join("\n"),
      `#!/bin/bash\n${user === "" ? setUp : ""}\nexec "$@"`,
    );
    await Array.fromAsync(cluster.api.commitContainer({ nameOrId: "builder", image: "shaped", config }));
  } finally {
    await cluster.must("rm", "--force", "builder");
  }
}

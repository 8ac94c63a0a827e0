/** A PostgreSQL with a replica, and a client that measures what a failover costs it under 200 commits a second. */

import { setTimeout as delay } from "node:timers/promises";

import { until } from "../e2e/cluster.ts";

const HOME = "/var/lib/postgresql";
const POSTGRES = `[ -d $PGDATA ] || { initdb -A trust && echo 'host all all all trust' >>$PGDATA/pg_hba.conf; }
  exec postgres -c listen_addresses='*'`;
/** The client runs by itself, because a session of `exec` would end with the leader. It notes the server's clock, which is ours. */
const CLIENT = `since=$(psql -Atc 'select pg_postmaster_start_time()')
  pgbench -n -c 4 -R 200 -T 600 -f /insert & load=$!
  until [ -s /answer ]; do
    timeout 2 psql -Atc "select extract(epoch from now()) * 1000, (select extract(epoch from max(at)) * 1000 from commits)
      where pg_postmaster_start_time() > '$since'" >>/answer &
    sleep 0.25
  done; kill $load`;

export interface Outage {
  /** How long the client got no answer. */
  readonly awayMs: number;
  /** How old the newest surviving commit was when the machine fell silent. */
  readonly lostMs: number;
}

/** The server's container and volume are called "db". The cluster must have the image "postgres". */
export class WatchedPostgres {
  readonly #godwit: (line: string, ...rest: string[]) => Promise<string>;

  constructor(godwit: (words: string[]) => Promise<string>) {
    this.#godwit = (line, ...rest) => godwit([...line.split(" "), ...rest]);
  }

  #client(script: string): Promise<string> {
    return this.#godwit("exec client -- sh -c", script);
  }

  async start(clientsNode: string, fs = "btrfs"): Promise<void> {
    await this.#godwit(
      `run --node ${clientsNode} --stop-signal KILL -e PGHOST=db -e PGUSER=postgres client postgres -- sh -c`,
      `while sleep 0.2; do if rm /go 2>/dev/null; then ${CLIENT}; fi; done`,
    );
    await this.#godwit(`node cordon ${clientsNode}`);
    await this.#godwit(
      `run --memory 1g -u postgres -e PGDATA=${HOME}/data -v db:${HOME}:size=2g,copies=2,fs=${fs} db postgres -- sh -c`,
      POSTGRES,
    );
    await until("PostgreSQL to answer", () =>
      this.#client("psql -c 'create table commits (at timestamptz)'"),
    );
    await this.#client("echo 'insert into commits values (now())' >/insert");
  }

  /** Starts the load, and resolves at a random moment between two of the replica's copies. */
  async load(): Promise<void> {
    await this.#client("rm -f /answer; touch /go");
    await delay(4_000 + Math.random() * 1_000);
  }

  async outageSince(cutAtMs: number): Promise<Outage> {
    const answer = await this.#client("until [ -s /answer ]; do sleep 0.2; done; head -n 1 /answer");
    const [answeredAtMs = NaN, newestMs = NaN] = answer.split("|").map(Number);
    return { awayMs: answeredAtMs - cutAtMs, lostMs: cutAtMs - newestMs };
  }
}

/** Says how long a client of NATS waits for a silent server. A machine without power closes none of its sockets. */

/** A reconnect loses the messages in flight, so a client with only one server uses longer timeouts. */
export const patienceWith = (servers: readonly string[]) =>
  servers.length > 1
    ? { pingInterval: 1_000, maxPingOut: 5, timeout: 3_000 }
    : { pingInterval: 5_000, maxPingOut: 2, timeout: 5_000 };

/**
 * A connection that only renews a lease can be dropped early. After a network outage, a new connection works sooner than
 * the old one, which is in TCP's exponential backoff. Linux before 6.5 repeats a SYN after 1 s and then only after 3 s, so
 * a new attempt begins between the two.
 */
export const IMPATIENT = { pingInterval: 500, maxPingOut: 3, timeout: 2_000 };

/** These go into the `cluster` section of nats-server, which sends requests to a silent server for 90 s by default. */
export const ROUTE_PINGS = { ping_interval: "1s", ping_max: 5 };

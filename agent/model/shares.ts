/** An isolated container's quotas of shared host resources. They are the same on all hosts, so a move changes nothing. */

export const SHARES = {
  /** A host tracks this many connections that the container has opened. */
  outbound: 16_384,
  /** Higher than `outbound`, so that one isolated client cannot lock out a server's other clients. */
  inbound: 32_768,
  /** Each DNS query is a tracked connection for some seconds. There is room for all that the resolver answers. */
  queries: 24_576,
  /** The container may send to this many addresses on its own links within a minute. */
  neighbours: 4_096,
  terminals: 256,
  logReaders: 32,
  logBytesPerSecond: 16 * 1024 ** 2,
} as const;

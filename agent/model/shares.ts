/** Says how much an isolated container may take of what its host shares. All hosts give the same, so a move changes nothing. */

export const SHARES = {
  /** A host tracks this many connections that the container has opened. */
  outbound: 16_384,
  /** This is more than one isolated client may open, so that such a client cannot lock a server's others out. */
  inbound: 32_768,
  /** Each DNS query is a tracked connection for some seconds. There is room for all that the resolver answers. */
  queries: 24_576,
  /** The container may send to this many addresses on its own links within a minute. */
  neighbours: 4_096,
  terminals: 256,
  logReaders: 32,
  logBytesPerSecond: 16 * 1024 ** 2,
} as const;

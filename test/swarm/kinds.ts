/**
 * The kinds of conversations. Each has a script for both ends, and only one right outcome whatever the link delays or
 * loses. The subject is the end in the container that gets frozen, and most kinds keep it in one state for a while.
 */

/** "some" fits into any buffer, "much" only into the sender's, and "flood" into none. */
type Size = "some" | "much" | "flood";

type Step =
  | `send ${Size}`
  | `read ${Size}`
  | `read ${Size} slowly`
  /** The next read must find the end of the stream, or ECONNRESET; the next write must find ECONNRESET. */
  | "read-end"
  | "read-reset"
  | "write-reset"
  /** These wait without reading: for bytes, for the acknowledgement of all, for a reset, for a close without an error. */
  | "await-bytes"
  | "await-ack"
  | "await-reset"
  | "await-close"
  /** Waits until the test ends a hush (peer/hush.py). */
  | "await-hush-end"
  /** These wait 0.3 s, 1 to 2.5 s, and longer than `--sleep-after`. */
  | "blink"
  | "pause"
  | "ponder"
  /** A socket is also closed at the end of its script. */
  | "shut"
  | "close"
  | "reset"
  /** In between, the socket drops all that arrives, as a bad link would. */
  | "deafen"
  | "hear";

export type Role = "subject" | "peer";

interface TcpKind extends Record<Role, readonly Step[]> {
  readonly protocol: "tcp";
  /** Most have small buffers. A "late" one accepts every two seconds, and "none" is a closed port. */
  readonly listener: "roomy" | "tight" | "late" | "none";
  /** The caller pauses before it looks at the outcome of its connect. A deaf one gets no SYN-ACK until then. */
  readonly opening?: "deaf" | "unwatched";
  /** Default: either. */
  readonly answerer?: Role;
}

interface WebKind {
  readonly protocol: "web";
  readonly answerBytes: number;
  readonly requestBytes?: number;
  /** The client pauses before it reads the body. */
  readonly stalls?: true;
  readonly server?: "pauses" | "ponders";
  /** The server leaves the connection open for further requests of the proxy. */
  readonly keepsAlive?: true;
}

export type Kind = TcpKind | WebKind | { readonly protocol: "udp" };

const tcp = (subject: readonly Step[], peer: readonly Step[], more: Partial<TcpKind> = {}): TcpKind => ({
  protocol: "tcp",
  listener: "tight",
  subject,
  peer,
  ...more,
});
const web = (answerBytes: number, more: Partial<WebKind> = {}): WebKind => ({
  protocol: "web",
  answerBytes,
  ...more,
});

const ASK = ["send some", "read some"] as const;
const SERVE = ["read some", "send some"] as const;
const ABORT = ["send some", "await-ack", "reset"] as const;
const LATE = { listener: "late", answerer: "subject" } as const;
const times = (count: number, steps: readonly Step[]): Step[] =>
  Array.from({ length: count }, () => steps).flat();

/** Each entry has the subject's script, and then the peer's. */
export const SWARM_KINDS = {
  quick: tcp(SERVE, [...ASK, "read-end"], { listener: "roomy" }),
  chatter: tcp(times(5, SERVE), [...times(5, [...ASK, "blink"]), "read-end"], { listener: "roomy" }),
  idle: tcp([...SERVE, ...SERVE, "read-end"], [...ASK, "pause", ...ASK], { listener: "roomy" }),
  download: tcp(["send flood"], ["read flood", "read-end"], { listener: "roomy" }),
  upload: tcp(["read flood", "read-end"], ["send flood"], { listener: "roomy" }),
  "receive-queue-full": tcp(["pause", "read much", "send some"], ["send much", "read some", "read-end"]),
  "send-queue-full": tcp(["send flood", "read-end"], ["pause", "read flood"]),

  refused: tcp([], [], { listener: "none", opening: "unwatched" }),
  "syn-sent": tcp([...ASK, "read-end"], SERVE, { opening: "deaf", answerer: "peer" }),
  "syn-recv": tcp(SERVE, [...ASK, "read-end"], { opening: "deaf", answerer: "subject" }),
  unaccepted: tcp(SERVE, [...ASK, "read-end"], LATE),
  "unaccepted-full": tcp(["read much", "send some"], ["send much", "read some", "read-end"], LATE),
  "unaccepted-shut": tcp(
    ["read some", "read-end", "send some"],
    ["send some", "shut", "read some", "read-end"],
    LATE,
  ),
  "unaccepted-reset": tcp(["read some", "read-reset"], ABORT, LATE),

  "fin-wait-1": tcp(
    ["read some", "shut", "read some", "read-end"],
    ["deafen", "send some", "pause", "hear", "read-end", "send some"],
  ),
  "fin-wait-1-full": tcp(
    ["send much", "shut", "read some", "read-end"],
    ["pause", "read much", "read-end", "send some"],
  ),
  "fin-wait-2": tcp(
    ["send some", "shut", "read some", "read-end"],
    ["read some", "read-end", "pause", "send some"],
  ),
  "close-wait": tcp(
    ["read some", "read-end", "pause", "send some"],
    ["send some", "shut", "read some", "read-end"],
  ),
  "close-wait-unread": tcp(
    ["pause", "read some", "read-end", "send some"],
    ["send some", "shut", "read some", "read-end"],
  ),
  closing: tcp(
    ["read some", "shut", "read-end", "await-close"],
    ["deafen", "send some", "blink", "shut", "pause", "hear", "read-end"],
  ),
  "closing-full": tcp(
    ["send much", "shut", "read-end", "await-close"],
    ["await-bytes", "blink", "shut", "pause", "read much", "read-end"],
  ),
  "last-ack": tcp(
    ["read some", "read-end", "shut", "await-close"],
    ["deafen", "send some", "shut", "pause", "hear", "read-end"],
  ),
  "last-ack-full": tcp(
    ["read-end", "send much", "shut", "await-close"],
    ["shut", "pause", "read much", "read-end"],
  ),

  // In these the subject has closed its socket, which then belongs to no process.
  "closed-unsent": tcp(["send much", "close"], ["pause", "read much", "read-end"]),
  "closed-slow-reader": tcp(["send much", "close"], ["read much slowly", "read-end"]),
  "closed-unacknowledged": tcp(
    [...SERVE, "close"],
    ["deafen", "send some", "pause", "hear", "read some", "read-end"],
  ),
  "closed-last-ack": tcp(["read-end", "send much", "close"], ["shut", "pause", "read much", "read-end"]),
  "closed-fin-wait-2": tcp(["send some", "close"], ["read some", "read-end", "pause", "shut", "await-close"]),
  // The peer misses the last ACK, and asks for it again.
  "time-wait": tcp(
    ["send some", "close"],
    ["read some", "read-end", "deafen", "shut", "pause", "hear", "await-close"],
  ),

  "reset-unread": tcp(["await-reset", "pause", "read some", "read-reset"], ABORT),
  "reset-read": tcp(["read some", "await-reset", "pause", "read-reset"], ABORT),
  "reset-written": tcp(["read some", "await-reset", "pause", "write-reset"], ABORT),
  resets: tcp(["send some", "await-ack", "pause", "reset"], ["read some", "read-reset"]),
  "closes-unread": tcp(["await-bytes", "pause", "close"], ["send some", "read-reset"]),

  datagrams: { protocol: "udp" },

  page: web(2_000),
  "page-kept-alive": web(2_000, { keepsAlive: true }),
  "page-late": web(2_000, { server: "pauses" }),
  picture: web(100_000),
  "picture-stalled": web(100_000, { stalls: true }),
  form: web(100, { requestBytes: 50_000, keepsAlive: true }),
} as const satisfies Record<string, Kind>;

export const KINDS = {
  ...SWARM_KINDS,
  archive: web(1_000_000),
  // For containers with --sleep-after.
  "slow-answer": tcp(["read some", "ponder", "send some"], [...ASK, "read-end"], { listener: "roomy" }),
  "slow-page": web(2_000, { server: "ponders" }),
  "idle-through-sleep": tcp([...SERVE, ...SERVE], [...ASK, "await-hush-end", ...ASK, "read-end"], {
    listener: "roomy",
  }),
} as const satisfies Record<string, Kind>;

export type KindName = keyof typeof KINDS;

/** The ports of each member. */
export const PORTS = { roomy: 7000, tight: 7001, late: 7002, none: 7003, web: 7004, udp: 7005 } as const;

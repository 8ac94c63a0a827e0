/** Numbers from the Linux headers, as they are on x86-64, that more than one file needs. */

export const AF_UNIX = 1;
export const AF_INET = 2;
export const AF_INET6 = 10;
export const SOCK_STREAM = 1;
export const SOCK_RAW = 3;
export const SOCK_CLOEXEC = 0o2000000;
export const SOL_SOCKET = 1;
export const MSG_DONTWAIT = 0x40;

export const AT_FDCWD = -100;
export const AT_SYMLINK_NOFOLLOW = 0x100;
export const O_CLOEXEC = 0o2000000;
/** Length of the longest file name, in bytes. */
export const NAME_MAX = 255;
export const WNOHANG = 1;
/** Size of struct sock_filter, one instruction of a classic BPF program. */
export const BPF_INSTRUCTION_BYTES = 8;

/** Result of a netlink request: an error, or 0 for success. */
export const NLMSG_ERROR = 2;
/** Size of struct nlmsghdr, with which every netlink message begins. */
export const NLMSG_HEADER_BYTES = 16;
export const NLMSG_DONE = 3;
export const NETLINK_NETFILTER = 12;

export const ETHERTYPE_IPV4 = 0x0800;
export const ETHERTYPE_IPV6 = 0x86dd;
export const IPPROTO_TCP = 6;
export const IPPROTO_UDP = 17;
/** Flags in a TCP header. */
export const TCP_FIN = 0x01;
export const TCP_SYN = 0x02;
export const TCP_RST = 0x04;
export const TCP_ACK = 0x10;

/** With this flag, open(2) only names a file, and does not call its file system or driver. */
export const O_PATH = 0o10_000_000;
/** With the path of a folder, this opens a new file without a name. */
export const O_TMPFILE = 0o20_200_000;

/** The states of a TCP socket (net/tcp_states.h). A handshake that has no full socket yet is in `newSynReceived`. */
export const TcpState = {
  established: 1,
  synSent: 2,
  synReceived: 3,
  finWait1: 4,
  finWait2: 5,
  timeWait: 6,
  closed: 7,
  closeWait: 8,
  lastAck: 9,
  listening: 10,
  closing: 11,
  newSynReceived: 12,
} as const;

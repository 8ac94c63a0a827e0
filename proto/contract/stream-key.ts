/** A node's public key, with which other hosts encrypt what they send to it. */

/** Length of a node's public key (X25519), in bytes. */
export const STREAM_KEY_BYTES = 32;

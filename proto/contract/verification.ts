/** Names that schedulers and agents share for verified moves. */

/** The target's error begins with these words when it finds a difference. The location follows after a colon. */
export const VERIFICATION_FAILED = "verification failed";

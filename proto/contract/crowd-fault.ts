/** A move's error contains this text if the crowd may be the cause. The container's next move leaves everything to CRIU. */
export const WITH_CROWD = "its crowd has not arrived";

/** Returns the id under which the scheduler retries such a move. */
export const secondTryOf = (id: string): string => `${id.slice(2)}00`;

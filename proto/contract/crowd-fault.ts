/** The error of a move has these words if its crowd may be the reason. The container's next move leaves everything to CRIU. */
export const WITH_CROWD = "its crowd has not arrived";

/** Returns the id under which the scheduler repeats such a move. */
export const secondTryOf = (id: string): string => `${id.slice(2)}00`;

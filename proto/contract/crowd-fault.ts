/** The error of a move has these words if its crowd may be the reason. The container's next move leaves everything to CRIU. */
export const WITH_CROWD = "its crowd has not arrived";

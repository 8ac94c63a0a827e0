/** TCP port of a host to which the other end of a move connects, where the cluster allows direct links. */
export const DIRECT_PORT = 4223;

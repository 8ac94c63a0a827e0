/** The times that a leaving host and the leader both go by. */

/** The deadline of a shutdown in a new cluster. */
export const USUAL_DEADLINE_SECONDS = 300;
/** systemd forces a reboot or a power-off after 30 minutes, and the other units need time to stop as well. */
export const DEADLINE_SECONDS = { least: 10, most: 1_500 } as const;

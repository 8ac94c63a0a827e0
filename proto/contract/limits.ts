/** Limits that a client can check before it sends a request. */

/** Largest number of services in one `apply`, because one log entry changes all of them. */
export const MAX_SERVICES_APPLIED = 200;
/**
 * A container's name is the service's name, a dash, and a number of up to 6 digits. The whole must be a DNS label.
 */
export const MAX_SERVICE_NAME = 56;
/** Largest number of a container's arguments, of its variables and of its labels. */
export const LONGEST_LIST = 4_096;
/**
 * Longest argument or variable with which the kernel starts a program, including "NAME=" and the final NUL
 * (MAX_ARG_STRLEN).
 */
export const MAX_ARGUMENT_BYTES = 128 * 1_024;
export const MAX_PORT = 65_535;

/** A failed revision keeps this much of its container's output. */
export const MAX_FAILURE_OUTPUT_BYTES = 4096;

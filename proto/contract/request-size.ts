/** Largest size of one request to the API. Archives and input come in pieces. */
export const MAX_REQUEST_BYTES = 4 * 2 ** 20;

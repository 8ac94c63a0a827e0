/** Files with these names mark what an OCI image layer deletes. */

export const WHITEOUT_PREFIX = ".wh.";
export const OPAQUE_WHITEOUT = ".wh..wh..opq";
export const RESERVED_PREFIX = ".wh..wh.";

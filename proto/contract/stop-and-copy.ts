import { MigrationMode } from "../gen/godwit/v1/spec.ts";

/** This mode freezes a container first, and then copies all memory. It stores no checkpoint, but was released under that name. */
export const STOP_AND_COPY = MigrationMode.CHECKPOINT;

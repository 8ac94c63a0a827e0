/**
 * The error when CRIU cannot dump a container. A move that is refused for another reason throws a plain
 * GodwitError.
 */

import { GodwitError } from "../../shared/error.ts";

export class DumpRefused extends GodwitError {
  constructor(message: string, cause?: Error) {
    super("refused", message, { cause });
  }
}

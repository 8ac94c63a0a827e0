/** Gives property tests the same inputs in every run, unless GODWIT_SEED names another seed. */

import fc from "fast-check";

const seed = Number(process.env["GODWIT_SEED"] ?? 1);
if (!Number.isInteger(seed)) throw new Error("GODWIT_SEED must be a whole number");
fc.configureGlobal({ seed });

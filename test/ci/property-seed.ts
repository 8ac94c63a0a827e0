/** Gives property tests the same inputs in every run, unless GODWIT_SEED names another seed or is "random". */

import fc from "fast-check";

const seed = process.env["GODWIT_SEED"] ?? "1";
if (seed !== "random") fc.configureGlobal({ seed: Number(seed) });

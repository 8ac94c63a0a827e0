import { expect, test } from "vitest";

import { belongsToImage } from "./sent-files.ts";

// CRIU writes them only on kernels with soft-dirty tracking: elsewhere agent/c/criu/corrections/tracking.c keeps it from that.
test.each(["netns-ct-10.img", "netns-exp-10.img"])(
  "CRIU's %s is left out, and does not refuse the move",
  (name) => {
    expect(belongsToImage(name)).toBe(false);
  },
);

import { expect, test } from "vitest";

import { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { defaultFileSystem } from "./default-file-system.ts";

test.for([
  [[true, true], 256, "xfs"],
  [[true, true], 255, undefined],
  [[true, undefined], 256, undefined],
  [[], 256, undefined],
] as const)("with hosts that say %j, %i MiB get %s", ([hosts, mib, wanted]) => {
  const nodes = hosts.map((prefersXfs) => ({ info: NodeInfo.fromPartial({ prefersXfs }) }));
  expect(defaultFileSystem({ nodes: Object.fromEntries(nodes.entries()) }, mib * 2 ** 20)).toBe(wanted);
});

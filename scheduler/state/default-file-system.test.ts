import { expect, test } from "vitest";

import { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { defaultFileSystem } from "./default-file-system.ts";
import { infoForAll, SINCE } from "./log-version.ts";

test.for([
  [[true, true], SINCE.v0_4, 256, "xfs"],
  [[true, true], SINCE.v0_4, 255, undefined],
  [[true, undefined], SINCE.v0_4, 256, undefined],
  [[true, true], SINCE.v0_3, 256, undefined],
  [[], SINCE.v0_4, 256, undefined],
] as const)("with hosts that say %j and log version %i, %i MiB get %s", ([hosts, version, mib, wanted]) => {
  const nodes = hosts.map((prefersXfs) => ({
    info: infoForAll(NodeInfo.fromPartial({ prefersXfs }), version),
  }));
  expect(defaultFileSystem({ nodes: Object.fromEntries(nodes.entries()) }, mib * 2 ** 20)).toBe(wanted);
});

/** npm run test:long -- state-planted. Exits with 1 unless the verification and the holder each find each loss of losses.ts. */

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { VERIFICATION_FAILED } from "../../../proto/contract/verification.ts";
import { messageOf } from "../../../shared/error.ts";
import { agentWith } from "../fixture/planted-agent.ts";
import { AS_USER, Holder, startCluster } from "./holder.ts";
import { LOSSES } from "./losses.ts";

async function expectFinding(name: string, sign: string, look: Promise<unknown>): Promise<void> {
  const words = await look.then(() => "", messageOf);
  process.stdout.write(
    `${name}: ${words.includes(sign) ? words.slice(words.indexOf(sign)).split("\n")[0] : `NOT FOUND ${words}`}\n`,
  );
  if (!words.includes(sign)) process.exitCode = 1;
}

for (const loss of LOSSES) {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-state-`);
  await using cluster = await startCluster(agentWith(loss, folder.path));
  await using holder = new Holder(cluster, "holder");
  await holder.start(AS_USER, "holder", [`--only=${loss.kind}`]);
  await expectFinding(loss.name, VERIFICATION_FAILED, holder.move("--verify"));
  await holder.check("SIGUSR2");
  await holder.move("--no-verify");
  await expectFinding(loss.name, "WRONG", holder.check("SIGUSR2"));
}

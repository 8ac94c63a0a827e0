import { expect, test } from "vitest";

import { command } from "../../state/command.ts";
import { Drive } from "../../testing/drive.ts";
import { sampleNode } from "../../testing/sample.ts";
import { outdatedAgents } from "./outdated-agents.ts";
import { nodeOf } from "../../../proto/contract/subjects.ts";

test("an agent that is too old counts unless it is certain that it has stopped", async () => {
  const drive = new Drive("new");
  for (const name of ["running", "busy", "stopped"])
    drive.must(
      command("nodeJoined", { info: { ...sampleNode(name), features: ["sandbox"] }, incarnation: name }),
    );
  const answers = {
    running: { kind: "answer", data: new Uint8Array() },
    busy: { kind: "silence" },
    stopped: { kind: "nobody" },
  } as const;
  const ask = (subject: string) => Promise.resolve(answers[nodeOf(subject) as keyof typeof answers]);
  expect(await outdatedAgents(drive.cluster, { ask })).toEqual(["running", "busy"]);
});

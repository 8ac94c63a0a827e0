/** Random commands of applications, for property tests. Their components are those that other commands create and remove. */

import * as fc from "fast-check";
import { command } from "../state/command.ts";

const application = {
  name: fc.constantFrom("blog", "wiki"),
  project: fc.constant("default"),
  parts: fc.subarray([
    { kind: "service", name: "s" },
    { kind: "service", name: "t" },
    { kind: "network", name: "back" },
    { kind: "unknown", name: "s" },
  ]),
};

export const applicationCommands = fc.oneof(
  fc
    .record({
      ...application,
      expectedVersion: fc.nat(2),
      down: fc.boolean(),
      requestId: fc.constant(""),
      binds: fc.option(fc.record({ parts: application.parts }), { nil: undefined }),
    })
    .map((set) => command("applicationSet", set)),
  fc.record(application).map((dropped) => command("applicationPartsDropped", dropped)),
);

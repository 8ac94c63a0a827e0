/**
 * Makes calls as one project, as fast as the API answers: reads, changes and refused calls. It is a process of its own, so
 * that it does not delay the clock of what is measured. When its input ends, it prints how many calls had each result.
 */

import { once } from "node:events";

import { GodwitError } from "../../shared/error.ts";
import { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import { connect } from "../../services/client/mod.ts";

const CALLERS_OF_EACH = 8;
const REPLICAS = 5_000;

using loud = await connect();
const counts: Record<string, number> = {};
const count = (what: string): void => void (counts[what] = (counts[what] ?? 0) + 1);

// No node fits the constraint, so the replicas cost the control plane and leave the hosts alone.
const constraints = [{ key: "rack", value: "none" }];
const template = { image: "redis", command: ["sleep", "9"], constraints };
await loud.applyServices({
  services: [{ spec: ServiceSpec.create({ name: "many", replicas: REPLICAS, template }) }],
});

const CALLS: readonly [kind: string, call: (caller: number) => Promise<unknown>][] = [
  ["reads", () => loud.listContainers()],
  ["reads", () => loud.listServices()],
  ["reads", () => loud.status()],
  ["reads", () => Array.fromAsync(loud.events({ inBatches: true }))],
  [
    "changes",
    (caller) =>
      loud.setSecret({
        secret: { project: "", name: `s${caller}`, config: false },
        value: Buffer.from(String(Math.random())),
      }),
  ],
  [
    "changes",
    (caller) =>
      loud.setSecret({
        secret: { project: "", name: `c${caller}`, config: true },
        value: Buffer.from(String(Math.random())),
      }),
  ],
  ["refused", () => loud.setProject({ name: "loud", callRate: 0 })],
  ["refused", () => loud.removeContainer({ nameOrId: "absent" })],
];
let isOver = false;
for (const [kind, call] of CALLS)
  for (let caller = 0; caller < CALLERS_OF_EACH; caller += 1)
    void (async () => {
      for (;;) {
        if (isOver) return;
        await call(caller).then(
          () => count(`${kind}: ok`),
          (error: unknown) => count(`${kind}: ${GodwitError.from(error).code}`),
        );
      }
    })();

await once(process.stdin.resume(), "end");
isOver = true;
process.stdout.write(JSON.stringify(counts), () => process.exit());

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isDown } from "../../state/power.ts";
import { PowerWorld, TIMES } from "../../testing/power-world.ts";
import { memoryLimit } from "../../testing/sample.ts";
import { command } from "../../state/command.ts";

const HOSTS = 5;
const node = fc.integer({ min: 1, max: HOSTS }).map((at) => `n${at}`);
const container = fc.record({
  mib: fc.constantFrom(0, 100, 300, 600),
  cpu: fc.constantFrom(0, 200, 900, 2_000),
});
type Guest = typeof container extends fc.Arbitrary<infer T> ? T : never;

function add(world: PowerWorld, { cpu, mib }: Guest): void {
  const name = `c${world.cpu.size}`;
  world.run(name, "", memoryLimit(mib));
  world.cpu.set(name, cpu);
}

const action = fc.oneof<fc.Arbitrary<(world: PowerWorld) => unknown>[]>(
  container.map((guest) => (world: PowerWorld) => add(world, guest)),
  node.map(
    (name) => (world: PowerWorld) => world.drive.try(command("nodePowerSet", { node: name, wake: true })),
  ),
  fc.tuple(node, fc.boolean()).map(
    ([name, schedulable]) =>
      (world: PowerWorld) =>
        world.drive.try(command("nodeSchedulableSet", { node: name, schedulable })),
  ),
  node.map((name) => (world: PowerWorld) => world.dark.delete(name)),
  fc
    .tuple(fc.constantFrom("on", "off"), node)
    .map((words) => (world: PowerWorld) => world.ignored.add(words.join(" "))),
  fc.boolean().map((savePower) => (world: PowerWorld) => world.set({ savePower })),
  fc.constant((world: PowerWorld) => world.elect()),
);

test("whatever happens, 'off' hits only empty hosts, and all come on when saving ends", () => {
  const steps = fc.array(fc.tuple(action, fc.integer({ min: 0, max: 15 })), { minLength: 5, maxLength: 15 });
  fc.assert(
    fc.property(steps, fc.integer({ min: 0, max: TIMES.commandMs + TIMES.offMs }), (script, offAfterMs) => {
      const world = new PowerWorld(HOSTS, { lowForMs: 2_000 });
      world.offAfterMs = offAfterMs;
      for (const [act, seconds] of script) {
        act(world);
        world.go(seconds);
        for (const [name, one] of Object.entries(world.cluster.state.nodes))
          if (isDown(one))
            expect([one.schedulable, world.cluster.index.use.get(name)]).toEqual([false, undefined]);
      }
      world.ignored.clear();
      world.set({ savePower: false });
      world.go(60);
      expect([world.harmed, [...world.dark]]).toEqual([[], []]);
      expect(Object.values(world.cluster.state.nodes).filter(isDown)).toEqual([]);
    }),
    { numRuns: 25 },
  );
});

test("under a steady load nothing is switched on again, and no container waits", () => {
  fc.assert(
    fc.property(
      fc.array(container, { maxLength: 5 }),
      fc.integer({ min: 0, max: 2 }),
      (guests, spareHosts) => {
        const world = new PowerWorld(HOSTS, { lowForMs: 2_000, spareHosts });
        for (const guest of guests) add(world, guest);
        world.go(120);
        expect(world.events.filter((event) => /^power\.(on|waking|failed)/.test(event))).toEqual([]);
        expect(world.cluster.index.unplaced.size).toBe(0);
        expect(world.on.split(" ").length).toBeGreaterThan(spareHosts);
      },
    ),
    { numRuns: 25 },
  );
});

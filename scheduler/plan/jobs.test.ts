import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Overlap } from "../../proto/gen/godwit/v1/job.ts";
import { AllocationState, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy, PreemptionPolicy, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { Secret } from "../../proto/gen/godwit/v1/secret.ts";
import { withRequest } from "../leader/requests/request.ts";
import { JobOperations } from "../operations/jobs/operations.ts";
import { decodeCluster } from "../state/decode.ts";
import { canonicalPieces } from "../state/hash.ts";
import { isOpen, liveAttempt } from "../state/jobs.ts";
import { idOf } from "../testing/drive.ts";
import { jobSpec, JobWorld } from "../testing/job-world.ts";
import { contextOf } from "../testing/operations-context.ts";
import { command } from "../state/command.ts";
import { viewDrain } from "./drain.ts";
import { planScheduleRewrites } from "./jobs.ts";
import { UNSEEN } from "./movable.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** Returns a world in which the job "j" has been applied. Its first container has the number 1. */
function withJob(spec: Parameters<typeof jobSpec>[1] = {}): JobWorld {
  const world = new JobWorld();
  expect(world.applyJob("j", spec)).toBeUndefined();
  world.settle();
  return world;
}

describe("a job without a schedule", () => {
  test("runs once for each revision, and leaves no container", () => {
    const world = withJob();
    world.exit("j-run1", 0);
    world.applyJob("j");
    world.applyJob("j", { retries: 2, template: { labels: { a: "b" } } });
    world.settle(HOUR);
    expect([world.runs("j"), world.names]).toEqual([["1 succeeded"], []]);
    world.applyJob("j", { template: { env: { V: "2" } } });
    world.settle();
    expect(world.runs("j")).toEqual(["1 succeeded", "2 running"]);
    expect(world.jobs.view("j")).toMatchObject({ revision: 2, succeeded: false });
  });

  test("is retried after a wait that doubles, and keeps each exit code", () => {
    const world = withJob({ retries: 2 });
    world.exit("j-run1", 3);
    expect(world.runs("j")).toEqual(["1 waiting: waiting for a retry, after it exited with code 3"]);
    world.settle(1_000);
    world.exit("j-run1", 4);
    world.settle(1_999);
    expect(world.names).toEqual([]);
    world.settle(1);
    world.exit("j-run1", 5);
    world.settle(HOUR);
    expect(world.job("j").runs[0]?.attempts.map(({ exitCode }) => exitCode)).toEqual([3, 4, 5]);
    expect(world.jobs.warnings()).toEqual([
      { projects: ["default"], text: "job j has failed in run 1: it exited with code 5" },
    ]);
  });

  test("runs again when it is applied after a failure", () => {
    const world = withJob();
    world.exit("j-run1", 1);
    world.applyJob("j");
    world.applyJob("j");
    world.settle();
    world.exit("j-run2", 0);
    expect([world.runs("j").length, world.jobs.warnings()]).toEqual([2, []]);
  });

  test("lets the container of an earlier revision end, and does not count its success for the new one", () => {
    const world = withJob();
    world.applyJob("j", { template: { env: { V: "2" } } });
    world.applyJob("j", { template: { env: { V: "3" } } });
    world.settle();
    expect(world.runs("j")).toEqual([
      "1 running",
      "2 stopped: the job was changed",
      "3 waiting: waiting for run 1 to end",
    ]);
    world.exit("j-run1", 0);
    expect(world.containers.map(({ spec }) => spec?.env["V"])).toEqual(["3"]);
    expect(world.jobs.view("j")?.succeeded).toBe(false);
  });

  test("fails at its time limit, even if its program answers the signal with 0", () => {
    const world = withJob({ timeoutSeconds: 10 });
    world.settle(9_999);
    expect(world.runs("j")).toEqual(["1 running"]);
    world.settle(1);
    expect(world.runs("j")).toEqual(["1 failed: it exceeded its time limit of 10 s"]);
  });

  test("is not retried after a stop, but keeps a success that came before the stop", async () => {
    const world = withJob({ retries: 3 });
    await world.jobs.stop("j", 0);
    world.settle(HOUR);
    await world.jobs.run("j");
    world.settle();
    world.drive.observe(3, AllocationState.EXITED, 0);
    await world.jobs.stop("j", 0);
    world.settle();
    expect(world.runs("j")).toEqual(["1 stopped: it was stopped on request", "2 succeeded"]);
  });

  test("counts a container that somebody stops or removes as a failed attempt, and lets nobody start it again", () => {
    const world = withJob({ retries: 1 });
    const set = (desired: DesiredState, restartGeneration: number) =>
      world.drive.try(command("containerDesiredSet", { id: idOf(1), desired, restartGeneration }));
    expect(set(DesiredState.RUNNING, 1)?.message).toBe('j-run1 runs only once: use "godwit job run j"');
    set(DesiredState.STOPPED, 0);
    world.settle();
    world.settle(1_000);
    world.drive.must(command("containerRemoveRequested", { id: idOf(2), force: true }));
    world.settle();
    expect(world.job("j").runs[0]?.attempts.map(({ failure }) => failure)).toEqual([
      "it was stopped",
      "its container was removed",
    ]);
  });

  test("stops a container that could not be started, which its agent would try again", () => {
    const world = withJob();
    world.keepsOutput = false;
    world.drive.observe(1, AllocationState.FAILED, 127);
    world.settle();
    expect(world.drive.container(1).desired).toBe(DesiredState.STOPPED);
    expect(world.jobs.view("j")?.runs).toMatchObject([{ state: "failed", exitCode: 127 }]);
  });

  test("waits for room in its project's quota, and gives up after five minutes", () => {
    const world = new JobWorld();
    world.drive.run(100, "other", "n1");
    const project = { name: "default", containers: 1, memoryBytes: 0, cpuMillis: 0, diskBytes: 0 };
    world.drive.must(command("projectSet", { project }));
    world.applyJob("j");
    world.settle();
    expect(world.jobs.warnings()[0]?.text).toMatch(/^job j is held up: no container can be made: .*default/);
    world.settle(5 * MINUTE);
    expect(world.jobs.view("j")?.state).toBe("failed");
  });
});

describe("a lost node", () => {
  test("gets no successor while the container may still run there", () => {
    const world = withJob({ retries: 1, timeoutSeconds: 5 });
    world.lose("n1");
    world.settle(HOUR);
    expect(world.jobs.warnings()[0]?.text).toBe(
      "job j is held up: its node n1 is lost, and it may still go on there",
    );
    expect(world.job("j").runs[0]?.attempts).toHaveLength(1);
    world.drive.must(command("nodeFenced", { node: "n1" }));
    world.settle();
    world.settle(1_000);
    expect(world.job("j").runs[0]?.attempts).toMatchObject([
      { output: { lost: "its node n1 was lost" } },
      { node: "n2" },
    ]);
  });

  test("ends a run without retries, which then has no exit code", () => {
    const world = withJob();
    world.lose("n1");
    world.drive.must(command("nodeFenced", { node: "n1" }));
    world.settle(HOUR);
    expect(world.jobs.view("j")?.runs).toMatchObject([
      { message: "its node n1 was lost", exitCode: undefined },
    ]);
    expect(world.names).toEqual([]);
  });

  test("is waited for with the failover policy never", () => {
    const world = withJob({ template: { failover: FailoverPolicy.NEVER } });
    world.lose("n1");
    world.drive.must(command("nodeFenced", { node: "n1" }));
    world.settle(HOUR);
    world.drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.READY, reason: "" }));
    world.exit("j-run1", 0);
    expect(world.runs("j")).toEqual(["1 succeeded"]);
  });

  test("that is removed does not have the container placed anew behind its job's back", () => {
    const world = withJob();
    world.lose("n1");
    world.drive.must(command("nodeRemoved", { node: "n1" }));
    expect(() => world.drive.place(1, "n2")).toThrow("j-run1 runs only once");
  });
});

describe("a drain", () => {
  test("moves a running job live, and waits for an ended one only until its output is stored", () => {
    const world = withJob();
    const view = () => viewDrain(world.cluster, UNSEEN, "n1", { nowMs: world.drive.atMs });
    expect(view().courses).toMatchObject([{ course: { kind: "live", to: "n2" } }]);
    world.keepsOutput = false;
    world.exit("j-run1", 0);
    expect(view().courses).toMatchObject([{ course: { kind: "wait" } }]);
    world.settle(2 * MINUTE);
    expect(view().courses).toEqual([]);
    expect(world.job("j").runs[0]?.attempts[0]?.output?.lost).toBe(
      "it could not be fetched from n1 and stored",
    );
  });
});

describe("a schedule", () => {
  const hourly = { schedule: "0 * * * *" };

  test("starts one run for each time, however many leaders plan it", () => {
    const world = withJob(hourly);
    expect(world.jobs.view("j")).toMatchObject({ state: "idle", nextRunAtMs: HOUR });
    world.drive.atMs = HOUR;
    const outcomes = [...world.plan(), ...world.plan()].map((one) => world.drive.try(one)?.code);
    expect(outcomes).toEqual([undefined, "refused"]);
    expect([...world.plan(), ...world.plan()].map((one) => world.drive.try(one)?.code)).toEqual(outcomes);
    expect(world.names).toEqual(["j-run1"]);
  });

  test("makes up for an outage with one run", () => {
    const world = withJob({ ...hourly, overlap: Overlap.ALLOW });
    world.settle(1_000 * HOUR + 30 * MINUTE);
    expect([world.runs("j"), world.jobs.view("j")?.nextRunAtMs]).toEqual([["1 running"], 1_001 * HOUR]);
  });

  test("skips a time that is longer ago than catchUp", () => {
    const world = withJob({ ...hourly, catchUpSeconds: 600 });
    world.settle(3 * HOUR + 30 * MINUTE);
    expect(world.jobs.warnings()[0]?.text).toMatch(/skipped its last time: the time was missed/);
    world.settle(31 * MINUTE);
    expect([world.runs("j"), world.jobs.warnings()]).toEqual([["1 running"], []]);
  });

  test("misses nothing while it is suspended, or before it was set", async () => {
    const world = withJob(hourly);
    await world.jobs.suspend("j", true);
    world.settle(5 * HOUR);
    await world.jobs.suspend("j", false);
    world.settle(30 * MINUTE);
    world.applyJob("j", { schedule: "10 * * * *" });
    world.settle();
    expect([world.runs("j"), world.jobs.view("j")?.nextRunAtMs]).toEqual([[], 6 * HOUR + 10 * MINUTE]);
  });

  test.each([
    [Overlap.UNSPECIFIED, ["1 running"]],
    [Overlap.QUEUE, ["1 running", "2 waiting: waiting for run 1 to end"]],
    [Overlap.REPLACE, ["1 stopped: run 2 replaces it", "2 stopped: run 3 replaces it", "3 running"]],
    [Overlap.ALLOW, ["1 running", "2 running", "3 running"]],
  ])("follows the rule %s for runs that overlap", (overlap, runs) => {
    const world = withJob({ ...hourly, overlap });
    for (let time = 0; time < 3; time += 1) world.settle(HOUR);
    expect(world.runs("j")).toEqual(runs);
  });

  test("keeps only the newest ended runs", () => {
    const world = withJob({ ...hourly, keepRuns: 2 });
    for (let run = 1; run <= 4; run += 1) {
      world.settle(HOUR);
      world.exit(`j-run${run}`, 0);
    }
    expect(world.runs("j")).toEqual(["3 succeeded", "4 succeeded"]);
  });
});

describe("the operations", () => {
  test("give a repeated request the run that it has started", async () => {
    const world = withJob({ manual: true, overlap: Overlap.ALLOW });
    const run = (request: number) => withRequest(idOf(request), () => world.jobs.run("j"));
    expect([await run(900), await run(901), await run(900)]).toEqual([1, 2, 1]);
  });

  test("remove a job with its container, and keep its image until then", async () => {
    const world = withJob();
    await expect(world.jobs.run("j")).rejects.toThrow("because run 1 has not ended");
    expect(world.drive.try(command("imageRemoved", { name: "redis" }))?.message).toContain("the job j");
    await world.jobs.remove("j");
    world.settle();
    expect([world.names, world.jobs.view("j"), world.cluster.index.imageUsers.size]).toEqual([
      [],
      undefined,
      0,
    ]);
  });

  test.each<[Parameters<typeof jobSpec>[1], string]>([
    [{ schedule: "61 * * * *" }, "is invalid"],
    [{ schedule: "@daily", timeZone: "Mars/Olympus" }, "no time zone"],
    [{ timeZone: "UTC" }, "has no schedule"],
    [{ schedule: "@daily", manual: true }, "cannot be manual"],
    [{ retries: 21 }, "use 0 to 20"],
    [{ template: { restart: RestartPolicy.ALWAYS } }, "give the job retries"],
    [{ template: { preemption: PreemptionPolicy.STOP } }, "but not stopped"],
    [{ template: { autoRemove: true } }, "removes its containers itself"],
    [{ template: { image: "none" } }, "there is no image none"],
    [{ template: { project: "other" } }, "belongs to the project default"],
  ])("refuse %j", (spec, message) => {
    expect(() => withJob().jobs.plan([{ spec: jobSpec("j", spec) }])).toThrow(message);
  });

  test("run a job again when its config has changed, unless it has a schedule", async () => {
    const world = new JobWorld();
    const secret = Secret.create({
      name: "schema",
      config: true,
      project: "default",
      sealed: Buffer.from("a"),
    });
    const template = { secrets: [{ name: "schema", config: true }] };
    const jobs = [jobSpec("once", { template }), jobSpec("daily", { template, schedule: "@daily" })].map(
      (spec) => ({ spec }),
    );
    world.drive.must(command("secretSet", { secret }));
    await world.jobs.apply(jobs);
    world.drive.must(command("secretSet", { secret }));
    expect(Object.keys(world.cluster.state.earlierSecrets)).toEqual(["default/config/schema@1"]);
    expect(await world.jobs.apply(jobs)).toMatchObject([
      { action: "update", runs: true },
      { action: "update", runs: false },
    ]);
    expect(Object.keys(world.cluster.state.earlierSecrets)).toEqual([]);
  });

  test("do not run a restored job that had succeeded", async () => {
    const world = new JobWorld();
    await world.jobs.apply([{ spec: jobSpec("j"), restored: { succeeded: true, suspended: false } }]);
    expect(world.jobs.view("j")).toMatchObject({ succeeded: true, runs: [] });
    expect(world.jobs.plan([{ spec: jobSpec("j") }])).toMatchObject([{ action: "none" }]);
  });

  test("keep the times of an earlier version's schedule, and read a new one as cron does", async () => {
    // The clock begins on Thursday, 1 January 1970.
    const [spec, DAY] = [jobSpec("j", { schedule: "0 12 */2 * fri" }), 24 * HOUR];
    const world = withJob({ schedule: spec.schedule });
    const standing = () => [world.job("j").spec?.schedule, world.jobs.view("j")?.nextRunAtMs];
    expect(standing()).toEqual([spec.schedule, 12 * HOUR]);

    world.drive.atMs += 13 * HOUR;
    const [rewrite = expect.unreachable()] = planScheduleRewrites(world.cluster);
    world.drive.must(rewrite);
    expect(standing()).toEqual(["0 12 1-31/2 * fri", 12 * HOUR]);
    world.settle();
    expect(world.runs("j")).toEqual(["1 running"]);

    await world.jobs.apply([{ spec }]);
    expect(world.drive.try(rewrite)).toBeDefined();
    expect(planScheduleRewrites(world.cluster)).toEqual([]);
    expect(standing()).toEqual([spec.schedule, 8 * DAY + 12 * HOUR]);
  });

  test("spell a schedule so that a scheduler of 0.4 reads it as cron does", async () => {
    const world = new JobWorld();
    const jobs = new JobOperations(contextOf(world.drive, { isUpgrading: () => true }));
    await jobs.apply([{ spec: jobSpec("j", { schedule: "0 12 */2 * fri" }) }]);
    expect(world.job("j")).toMatchObject({ spec: { schedule: "0 12 */2 * +fri" }, followsCron: undefined });
    expect(planScheduleRewrites(world.cluster)).toEqual([]);
  });
});

test("no job has two containers, whatever happens and however late a leader's commands arrive", () => {
  const step = fc.tuple(fc.nat(9), fc.nat(2));
  const overlap = fc.constantFrom(Overlap.SKIP, Overlap.QUEUE, Overlap.REPLACE);
  fc.assert(
    fc.property(overlap, fc.array(step, { minLength: 10, maxLength: 40 }), (overlap, steps) => {
      const spec = { overlap, retries: 2, keepRuns: 1, timeoutSeconds: 90, schedule: "* * * * *" };
      const world = withJob(spec);
      const { drive } = world;
      let late = world.plan();
      for (const [kind, n] of steps) {
        const [one, node] = [world.containers[0], n === 0 ? "n2" : "n1"];
        if (kind === 0) world.applyJob("j", { ...spec, template: { env: { V: String(n) } } });
        else if (kind === 1) drive.try(command("jobRunRequested", { name: "j", id: "" }));
        else if (kind === 2) drive.try(command("jobStopRequested", { name: "j", run: 0 }));
        else if (kind === 3)
          drive.try(command("nodeStateChanged", { node, state: NodeState.LOST, reason: "" }));
        else if (kind === 4)
          drive.try(command("nodeStateChanged", { node, state: NodeState.READY, reason: "" }));
        else if (kind === 5) late = world.plan();
        else if (kind === 6) for (const planned of late) drive.try(planned);
        else if (kind === 7 && one?.allocation !== undefined)
          drive.observe(parseInt(one.id, 16), AllocationState.EXITED, n);
        else world.settle(n * 40_000);
        expect(world.containers.length).toBeLessThanOrEqual(1);
        const { runs } = world.job("j");
        expect(runs.filter((run) => !isOpen(run) && liveAttempt(run) !== undefined)).toEqual([]);
        expect(Math.max(...runs.map(({ attempts }) => attempts.length))).toBeLessThanOrEqual(3);
      }
      const stored = Buffer.concat([...canonicalPieces(world.cluster)]);
      const read = decodeCluster(stored);
      expect(Buffer.concat([...canonicalPieces(read)])).toEqual(stored);
      expect(Object.values(read.state.containers).map(({ job }) => job)).toEqual(world.names.map(() => "j"));
      expect(read.index.imageUsers).toEqual(world.cluster.index.imageUsers);
    }),
    { numRuns: 40 },
  );
});

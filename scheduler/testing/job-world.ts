/** Jobs and services in a world that does what the planners say. Containers run until a test ends them. */

import { type Job, JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import { AllocationState, type Container, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import { HealthState, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "../state/command.ts";
import { PlannedDisruptions } from "../plan/disruption.ts";
import { planJobs } from "../plan/jobs.ts";
import { planServices } from "../plan/services.ts";
import { JobOperations } from "../operations/jobs/operations.ts";
import { ServiceOperations } from "../operations/services/operations.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";
import type { Outcome } from "../state/rejection.ts";
import { Drive, idOf } from "./drive.ts";
import { contextOf } from "./operations-context.ts";
import { digestOf } from "./sample.ts";

const TEMPLATE = { image: "redis", imageDigest: digestOf("a") };
const numberOf = ({ id }: Container): number => parseInt(id, 16);

export const jobSpec = (name: string, rest: Parameters<typeof JobSpec.fromPartial>[0] = {}): JobSpec =>
  JobSpec.fromPartial({
    name,
    ...rest,
    template: { ...TEMPLATE, restart: RestartPolicy.NEVER, ...rest.template },
  });

export class JobWorld {
  readonly drive = new Drive("n1", "n2");
  readonly cluster: Cluster = this.drive.cluster;
  #ids = 0;
  readonly #newId = (): string => idOf((this.#ids += 1));
  readonly jobs = new JobOperations(contextOf(this.drive, { newId: this.#newId }));
  readonly services = new ServiceOperations(contextOf(this.drive));
  /** Names of the containers whose health checks have not passed yet. */
  readonly starting = new Set<string>();
  /** Whether the API stores the output of ended attempts. */
  keepsOutput = true;

  get containers(): Container[] {
    return Object.values(this.cluster.state.containers);
  }
  get names(): string[] {
    return this.containers.map(nameOf).sort();
  }

  job(name: string): Job {
    const job = this.cluster.state.jobs[name];
    if (job === undefined) throw new Error(`there is no job ${name}`);
    return job;
  }

  /** Lists the runs as in "1 failed: it exited with code 3". */
  runs(name: string): string[] {
    const { runs = [] } = this.jobs.view(name) ?? {};
    return runs.map(({ message, number, state }) => `${number} ${state}${message && `: ${message}`}`);
  }

  applyJob(...given: Parameters<typeof jobSpec>): Outcome {
    const spec = jobSpec(...given);
    const expectedVersion = this.cluster.state.jobs[spec.name]?.version ?? 0;
    return this.drive.try(command("jobsApplied", { jobs: [{ spec, expectedVersion }] }));
  }

  applyService(name: string, rest: Parameters<typeof ServiceSpec.fromPartial>[0] = {}): Outcome {
    const spec = ServiceSpec.fromPartial({
      name,
      replicas: 1,
      ...rest,
      template: { ...TEMPLATE, ...rest.template },
    });
    const expectedVersion = this.cluster.state.services[name]?.version ?? 0;
    return this.drive.try(command("servicesApplied", { services: [{ spec, expectedVersion }] }));
  }

  plan() {
    const clock = { nowMs: this.drive.atMs, leaderSinceMs: 0 };
    const planned = new PlannedDisruptions(this.cluster);
    return [
      ...planJobs(this.cluster, clock, this.#newId),
      ...planServices(this.cluster, { ...clock, planned, newId: this.#newId }),
    ];
  }

  /** Lets the time pass, and then plans and acts until nothing is left to do. */
  settle(ms = 0): void {
    this.drive.atMs += ms;
    for (let round = 0; round < 12; round += 1) {
      for (const one of this.plan()) this.drive.try(one);
      for (const container of this.containers) this.#act(container);
    }
  }

  exit(name: string, exitCode: number): void {
    const container = this.containers.find((one) => nameOf(one) === name);
    if (container === undefined) throw new Error(`there is no container ${name}, only ${this.names.join()}`);
    this.drive.observe(numberOf(container), AllocationState.EXITED, exitCode);
    this.settle();
  }

  lose(node: string): void {
    this.drive.must(command("nodeFenceSet", { node, fenceMs: 10_000, fault: "" }));
    this.drive.must(command("nodeStateChanged", { node, state: NodeState.LOST, reason: "" }));
  }

  #act(container: Container): void {
    const { allocation, desired, id, job, removeForce, removing } = container;
    const { nodes } = this.cluster.state;
    const isLost = nodes[allocation?.node ?? ""]?.state === NodeState.LOST;
    if (job !== undefined && this.keepsOutput && !isLost)
      this.drive.try(
        command("jobOutputKept", { name: job, containerId: id, output: { bytes: 1, offset: 0, lost: "" } }),
      );
    if (removing && (removeForce || !isLost)) return this.drive.must(command("containerRemoved", { id }));
    const ready = Object.keys(nodes).find((name) => nodes[name]?.state === NodeState.READY);
    if (allocation === undefined)
      return ready === undefined ? undefined : this.drive.place(numberOf(container), ready);
    if (isLost || allocation.state === AllocationState.EXITED || allocation.state === AllocationState.FAILED)
      return;
    // The programs here answer the stop signal with 0.
    const state = desired === DesiredState.STOPPED ? AllocationState.EXITED : AllocationState.RUNNING;
    const health = this.starting.has(nameOf(container)) ? HealthState.STARTING : HealthState.HEALTHY;
    this.drive.observe(numberOf(container), state, 0, health);
  }
}

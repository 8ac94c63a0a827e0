import { expect, test } from "vitest";
import { Condition, JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { wavesOf } from "./waves.ts";

const healthy = (name: string) => ({ name, condition: Condition.HEALTHY });
const succeeded = (name: string) => ({ name, condition: Condition.SUCCEEDED });
const named = (kind: string, name: string) => ({ kind, name, given: name, external: false });
const service = (name: string, ...after: JobSpec["after"]) => ({
  ...named("service", name),
  spec: ServiceSpec.create({ after }),
});
const job = (name: string, ...after: JobSpec["after"]) => ({
  ...named("job", name),
  spec: JobSpec.create({ after }),
});

test("everything is in the log before what waits for it", () => {
  const waves = wavesOf({
    services: [service("proxy", healthy("web")), service("web", succeeded("migrate")), service("db")],
    jobs: [job("migrate", healthy("db"), healthy("elsewhere")), job("report")],
  });
  const order = "list" in waves ? waves.list.flatMap(({ jobs, services }) => [jobs, services]) : [];
  expect(order.map((parts) => parts.map(({ name }) => name).join())).toEqual([
    "report",
    "db",
    "migrate",
    "proxy,web",
  ]);
});

test("a cycle through a job and a service is found before either is in the log", () => {
  const waves = wavesOf({ services: [service("db", succeeded("init"))], jobs: [job("init", healthy("db"))] });
  expect(waves).toMatchObject({ cycle: [{ name: "init" }, { name: "db" }, { name: "init" }] });
});

/** Makes a short row for each service and job, and one screen of those that the caller may see. */

import { setImmediate as turn } from "node:timers/promises";

import { componentKey } from "../../../proto/contract/applications.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { OverviewRequest } from "../../../proto/gen/godwit/v1/api.ts";
import { type WorkloadList, WorkloadRow } from "../../../proto/gen/godwit/v1/overview.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { sight } from "../access/scope.ts";
import { containerInfo } from "../view/container.ts";
import { serviceMessage, serviceState } from "../view/service.ts";
import { byNumbers, SLICE } from "./census.ts";

const ROWS_PER_SCREEN = 100;
/** A row's message comes from the first few containers that are not available. */
const MAX_EXAMINED = 5;
/** Making a row takes as long as examining this many containers. */
const COST_OF_A_ROW = 10;
const TROUBLES = new Set(["degraded", "paused", "rolled-back", "rolling-back"]);

function serviceRow(scheduler: Scheduler, name: string): WorkloadRow | undefined {
  const [{ services }, state] = [scheduler, scheduler.state()];
  const service = state.services[name];
  if (service === undefined) return undefined;
  const project = projectOfSpec(service.spec?.template) ?? "";
  const ids = services.containersOf(name);
  const down = ids.filter((id) => !services.isAvailable(id));
  const available = ids.length - down.length;
  const examined = down
    .values()
    .flatMap((id) => [state.containers[id]].filter((container) => container !== undefined))
    // A container of an earlier revision may be in another project.
    .filter(({ removing, retiring, spec }) => !removing && !retiring && projectOfSpec(spec) === project)
    .take(MAX_EXAMINED)
    .map((container) => containerInfo(state, container, scheduler.runtime().container(container.id)))
    .map((info) => ({ info, isAvailable: false, isLeaving: false }));
  const word = serviceState(service, available);
  const wait = word === "steady" ? undefined : services.waitOf(name);
  return WorkloadRow.create({
    kind: "service",
    name,
    project,
    state: word,
    message: serviceMessage(service, [...examined], wait?.reason ?? ""),
    troubled: TROUBLES.has(word) || wait?.overdue === true,
    image: service.spec?.template?.image ?? "",
    revision: service.revision,
    available,
    replicas: service.spec?.replicas ?? 0,
    startedAtMs: service.rollout?.startedAtMs ?? 0,
  });
}

function jobRow(scheduler: Scheduler, name: string): WorkloadRow | undefined {
  const job = scheduler.jobs.view(name);
  if (job === undefined) return undefined;
  return WorkloadRow.create({
    kind: "job",
    name,
    project: projectOfSpec(job.spec?.template) ?? "",
    state: job.state,
    message: job.message,
    troubled: job.state === "failed" || job.runs.some(({ stuck }) => stuck),
    image: job.spec?.template?.image ?? "",
    revision: job.revision,
    schedule: job.spec?.schedule ?? "",
    startedAtMs: job.runs.at(-1)?.createdAtMs ?? 0,
  });
}

/** Services and jobs without an application are grouped by their project. */
const groupOf = ({ application, project }: WorkloadRow): string => `${project}/${application}`;

/** Works in slices, between which the scheduler does its own work. */
export async function takeWorkloads(scheduler: Scheduler): Promise<WorkloadRow[]> {
  const rows: WorkloadRow[] = [];
  let looked = 0;
  const { applications, jobs, services } = scheduler.state();
  const owners = new Map<string, string>();
  for (const { name, parts, project } of Object.values(applications))
    for (const component of parts) owners.set(`${project} ${componentKey(component)}`, name);
  for (const [all, rowOf] of [
    [services, serviceRow],
    [jobs, jobRow],
  ] as const)
    for (const name of Object.keys(all)) {
      const row = rowOf(scheduler, name);
      if (row === undefined) continue;
      rows.push({ ...row, application: owners.get(`${row.project} ${componentKey(row)}`) ?? "" });
      if ((looked += COST_OF_A_ROW + row.replicas) < SLICE) continue;
      looked = 0;
      await turn();
    }
  return [...Map.groupBy(rows, groupOf)]
    .map(([key, own]) => ({ key, own, isCalm: !own.some(({ troubled }) => troubled) }))
    .sort((a, b) => Number(a.isCalm) - Number(b.isCalm) || byNumbers(a.key, b.key))
    .flatMap(({ own }) => own.sort((a, b) => byNumbers(b.kind, a.kind) || byNumbers(a.name, b.name)));
}

/** @param request with its search in lower case */
export function workloadList(
  all: readonly WorkloadRow[],
  { search, skip }: Pick<OverviewRequest, "search" | "skip">,
): WorkloadList {
  const sees = sight();
  const found = all.filter(
    ({ application, name, project }) =>
      sees(project) && [name, application, project].some((text) => text.includes(search)),
  );
  return {
    rows: found.slice(skip, skip + ROWS_PER_SCREEN),
    matching: found.length,
    perPage: ROWS_PER_SCREEN,
  };
}

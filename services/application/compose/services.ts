/** Makes Godwit's services and jobs of the services and jobs of a compose file. */

import { MAX_RETRIES } from "../../../proto/contract/jobs.ts";
import { MAX_SERVICES_APPLIED } from "../../../proto/contract/limits.ts";
import { cycleFrom } from "../../../proto/contract/order.ts";
import { Condition, type Dependency, JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { ServiceSpec, UpdateOrder } from "../../../proto/gen/godwit/v1/service.ts";
import {
  ContainerSpec,
  FailoverPolicy,
  MigrationPolicy,
  RestartPolicy,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { checkSpec } from "../../../scheduler/model/spec-check.ts";
import { serviceFields } from "../../manifest/document.ts";
import { jobFields, jobOf } from "../../manifest/job.ts";
import { serviceOf } from "../../manifest/service.ts";
import type { Application, Declared } from "../model.ts";
import type { Binds } from "./binds.ts";
import { imageOf } from "./build.ts";
import type { Declarations } from "./declarations.ts";
import { constraintsOf, replicasOf, restartsOf, spreadOf, updateOf } from "./deploy.ts";
import { extended } from "./extension.ts";
import { limitsOf } from "./limits.ts";
import { type Entry, type Mount, mountsOf, volumeEntriesOf, volumesOf } from "./mounts.ts";
import { plainName } from "../../../shared/text/path-name.ts";
import { Register } from "./register.ts";
import { type Member, Neighbourhood } from "./networking.ts";
import { portsOf } from "./ports.ts";
import { commandOf, environmentOf, healthOf, labelsOf } from "./process.ts";
import { BYTES_OF_A_VALUE } from "./report.ts";
import { completeRoutes, type Routable } from "./routes.ts";
import { sandboxOf } from "./sandbox.ts";
import type { Section, Value } from "./section.ts";
import { triggersOf } from "./triggers.ts";

export interface Surroundings {
  readonly application: string;
  readonly profiles: readonly string[];
  readonly declarations: Declarations;
  readonly binds: Binds;
  /** The file or the command consents to routes from Traefik's labels. */
  readonly servesLabels: boolean;
}

interface Wish {
  readonly on: Service;
  readonly condition: Condition;
  readonly value: Value;
}

interface Service {
  readonly section: Section;
  readonly name: string;
  readonly replicas: number;
  readonly member: Member;
  readonly entries: readonly Entry[];
  readonly volumes: Mount[];
  readonly waitsFor: Wish[];
  readonly borrows: { readonly from: Service; readonly readOnly: boolean; readonly value: Value }[];
}

const CONDITIONS = {
  service_started: Condition.STARTED,
  service_healthy: Condition.HEALTHY,
  service_completed_successfully: Condition.SUCCEEDED,
};

function refuseTheRest(service: Section): void {
  service.ignore("extends", "expose", "attach", "develop", "annotations");
  service.refuse(
    ["dns_search", "dns_opt", "domainname"],
    "Godwit writes /etc/resolv.conf, and has no setting for this",
  );
  service.refuse(
    ["post_start", "pre_stop", "pre_start"],
    "Godwit has no hooks; another service can do this before, as a job",
  );
  service.refuse(
    ["external_links"],
    "services of other projects are named SERVICE.PROJECT, and need a rule that lets this one in",
  );
  service.refuse(
    ["mac_address", "runtime", "isolation", "credential_spec", "use_api_socket", "provider", "models", "oom_kill_disable",
      "oom_score_adj", "mem_swappiness", "cpu_count", "cpu_percent", "cpu_rt_runtime", "cpu_rt_period"],
    "Godwit has no such setting",
    ["false", "runc", "default"],
  ); // prettier-ignore
  service.refuse(["umask"], "a container begins with 022; let its command set another", [
    "022",
    "0022",
    "0o22",
    "0o022",
  ]);
  service.within("deploy").refuse(["endpoint_mode"], "a service has one address", ["vip"]);
  service
    .within("deploy")
    .refuse(["mode"], "a job has one container", ["global", "replicated", "replicated-job"]);
}

function hostNameOf(value: Value): string {
  const name = value.text() ?? "";
  return /^[a-z0-9.-]*$/i.test(name)
    ? name
    : (value.lose("a host name has letters, digits, dashes and dots") ?? "");
}

class Services {
  readonly #around: Surroundings;
  readonly #neighbourhood: Neighbourhood;
  readonly #byTitle = new Map<string, Service>();
  readonly #switchedOff = new Set<string>();
  readonly #jobs = new Set<Service>();
  /** The entries under `jobs`, which run only when their triggers say so. */
  readonly #triggered = new Set<Service>();

  constructor(top: Section, around: Surroundings) {
    this.#around = around;
    this.#neighbourhood = new Neighbourhood(around.declarations);
    const names = new Register<undefined>();
    const ofJobs = new Set(top.get("jobs").entries());
    for (const pair of [...top.get("services").entries(), ...ofJobs]) {
      const [title, entry] = pair;
      const value = entry.child(entry.tree, "", title);
      if (!this.#isOn(value)) this.#switchedOff.add(title);
      else if (this.#byTitle.has(title)) value.mistake("this is the name of a service too");
      else if (this.#byTitle.size === MAX_SERVICES_APPLIED)
        value.report.stop(value.place, `more than ${MAX_SERVICES_APPLIED} services`);
      else {
        names.claim(plainName(title), title, value, () => undefined);
        const service = this.#service(title, value.section());
        this.#byTitle.set(title, service);
        if (ofJobs.has(pair)) for (const set of [this.#jobs, this.#triggered]) set.add(service);
      }
    }
    for (const { entries, name, replicas, volumes } of this.#byTitle.values())
      volumes.push(...volumesOf(entries, { ...around, name, replicas }));
    for (const service of this.#byTitle.values()) this.#relate(service);
    this.#neighbourhood.finish();
    around.binds.finish();
  }

  /** A disabled service is not read any further, so it needs no files and no waivers. */
  #isOn(service: Value): boolean {
    const { profiles } = this.#around;
    const own = service.peek("profiles").items();
    return (
      own.length === 0 || profiles.includes("*") || own.some((one) => profiles.includes(one.text() ?? ""))
    );
  }

  #service(title: string, section: Section): Service {
    section.ignore("profiles");
    const [name, replicas] = [plainName(title), replicasOf(section)];
    const member = this.#neighbourhood.join(section, title, name);
    const entries = volumeEntriesOf(section, this.#around.binds);
    const service = { section, name, replicas, member, entries, volumes: [], waitsFor: [], borrows: [] };
    if (section.within("deploy").get("mode").text() === "replicated-job") this.#jobs.add(service);
    return service;
  }

  #relate(service: Service): void {
    const { section } = service;
    const waitFor = (
      title: string,
      value: Value,
      condition: Condition = Condition.STARTED,
      isRequired = true,
    ): Service | undefined => {
      const on = this.#byTitle.get(title);
      const why = this.#switchedOff.has(title)
        ? `${title} is in no active profile`
        : `there is no service ${title}`;
      if (on === undefined)
        return isRequired ? value.lose(why) : value.remark(`${why}, so nothing waits for it`);
      if (this.#triggered.has(on) && !this.#triggered.has(service))
        return value.mistake(`a service cannot wait for the job ${title}`);
      if (condition === Condition.SUCCEEDED) this.#jobs.add(on);
      if (!service.waitsFor.some((one) => one.on === on)) service.waitsFor.push({ on, condition, value });
      return on;
    };
    for (const [title, value] of section.get("depends_on").entries()) {
      const long = value.section();
      if (long.get("restart").flag() === true)
        long.get("restart").remark(`an update of ${title} does not restart this service`);
      waitFor(title, value, long.get("condition").choice(CONDITIONS), long.get("required").flag());
    }
    for (const value of section.get("links").items()) {
      const [title = "", alias] = (value.text() ?? "").split(":");
      const other = waitFor(title, value);
      if (other !== undefined) this.#neighbourhood.link(service.member, other.member, alias, value);
    }
    for (const value of section.get("volumes_from").items()) {
      const [title = "", mode] = (value.text() ?? "").split(":");
      const from =
        title === "container"
          ? value.lose("only services of the file lend their volumes")
          : waitFor(title, value);
      if (from !== undefined) service.borrows.push({ from, readOnly: mode === "ro", value });
    }
  }

  /** Reports one dependency cycle among the services, if there is any. */
  #isWithoutCircles(): boolean {
    const circle = cycleFrom(this.#byTitle.values(), ({ waitsFor }) => waitsFor.map(({ on }) => on));
    const wish = circle?.[0]?.waitsFor.find(({ on }) => on === circle[1]);
    wish?.value.mistake(`none of these can start: ${circle?.map(({ name }) => name).join(" waits for ")}`);
    return circle === undefined;
  }

  #volumesOf(service: Service): Mount[] {
    const borrowed = service.borrows.flatMap(({ from, readOnly, value }) =>
      this.#volumesOf(from).flatMap((mount): Mount | [] => {
        value.report.spend(value.place, BYTES_OF_A_VALUE);
        if (!("volume" in mount)) return "file" in mount ? { ...mount, value } : [];
        if (!mount.volume.shared)
          return value.lose(`each replica of ${from.name} has its own ${mount.path}`) ?? [];
        return { ...mount, value, volume: { ...mount.volume, readOnly: readOnly || mount.volume.readOnly } };
      }),
    );
    service.section.value.report.spend(service.section.value.place, BYTES_OF_A_VALUE);
    return [...borrowed, ...service.volumes];
  }

  #template(service: Service, image: string, hasOrder: boolean): ContainerSpec {
    const { member, name, section } = service;
    const { application, declarations } = this.#around;
    const mounts = mountsOf(section, hasOrder ? this.#volumesOf(service) : service.volumes, declarations);
    const ports = portsOf(section.get("ports"), `${application} ${name}`);
    const isClosed = member.isInternal && ports.length > 0;
    if (isClosed)
      section
        .get("ports")
        .remark("a service that has only internal networks publishes nothing, as in Compose");
    const graceMs = section.get("stop_grace_period").durationMs();
    const files = mounts.flatMap((one) => ("file" in one ? one.file : []));
    refuseTheRest(section);
    return ContainerSpec.fromPartial({
      image,
      ...commandOf(section),
      env: environmentOf(section, declarations.files),
      labels: labelsOf(section, declarations.files),
      workingDir: section.get("working_dir").text() ?? "",
      user: section.get("user").text() ?? "",
      hostname: hostNameOf(section.get("hostname")),
      ...healthOf(section.within("healthcheck")),
      // Compose never restarts a container for its health, and keeps the image's check for any command.
      keepUnhealthy: true,
      stopGraceSeconds: graceMs === undefined ? 0 : Math.max(1, Math.ceil(graceMs / 1_000)),
      stopSignal: section.get("stop_signal").text() ?? "",
      limits: limitsOf(section),
      constraints: constraintsOf(section),
      ports: isClosed ? [] : ports,
      networking: this.#neighbourhood.networkingOf(member),
      volumes: mounts.flatMap((one) => ("volume" in one ? one.volume : [])),
      secrets: [...files.filter(({ config }) => !config), ...files.filter(({ config }) => config)],
      sandbox: sandboxOf(
        section,
        mounts.flatMap((one) => ("tmpfs" in one ? one.tmpfs : [])),
        this.#neighbourhood.hasNeighbours(member),
      ),
      migration: MigrationPolicy.LIVE,
      failover: FailoverPolicy.AUTO,
    });
  }

  #after({ waitsFor }: Service): Dependency[] {
    return waitsFor
      .filter(({ on }) => on.replicas > 0)
      .map(({ condition, on, value }) => {
        if (!this.#jobs.has(on)) return { name: on.name, condition };
        if (condition !== Condition.SUCCEEDED)
          value.remark(`${on.name} is a job, so this service waits for its end`);
        return { name: on.name, condition: Condition.SUCCEEDED };
      });
  }

  #job(service: Service, template: ContainerSpec): JobSpec {
    const { name, replicas, section } = service;
    const { attempts, policy, value } = restartsOf(section);
    if (policy === RestartPolicy.ALWAYS) value.lose("a job runs to its end", "it runs once");
    if (replicas > 1)
      (section.get("scale").isGiven ? section.get("scale") : section.within("deploy").get("replicas")).lose(
        "a job has one container",
      );
    section.within("deploy").ignore("update_config", "rollback_config");
    section.within("deploy").within("placement").ignore("preferences", "max_replicas_per_node");
    const retries = policy === RestartPolicy.ON_FAILURE ? Math.min(attempts || Infinity, MAX_RETRIES) : 0;
    if (retries === MAX_RETRIES) value.remark(`the job is tried again at most ${MAX_RETRIES} times`);
    return JobSpec.fromPartial({
      name,
      template: { ...template, restart: RestartPolicy.NEVER },
      retries,
      after: this.#after(service),
      manual: replicas === 0,
      ...(this.#triggered.has(service) && triggersOf(section.get("triggers"))),
    });
  }

  #replicated(service: Service, template: ContainerSpec): ServiceSpec {
    const { name, replicas, section } = service;
    const { attempts, delayMs, policy, value } = restartsOf(section);
    if (attempts > 0 && policy !== RestartPolicy.NEVER)
      value.lose("Godwit does not count a service's restarts", "they have no limit");
    const deploy = section.within("deploy");
    const backoff = delayMs > 0 ? { initialMs: delayMs, maxMs: delayMs, resetAfterMs: 0 } : undefined;
    const [mode, update] = [deploy.get("mode"), updateOf(deploy, replicas, template.health)];
    if (mode.text() === "global" && template.volumes.length > 0)
      mode.remark("its volumes are on one node, so it has one container");
    const global = (mode.text() === "global" && template.volumes.length === 0) || undefined;
    return ServiceSpec.fromPartial({
      ...{ name, replicas, global, likeCompose: true },
      template: { ...template, restart: policy, backoff },
      spread: spreadOf(deploy.within("placement")),
      update: global && update ? { ...update, order: UpdateOrder.UNSPECIFIED } : update,
      after: this.#after(service),
    });
  }

  declared(): Pick<Application, "services" | "jobs"> {
    const hasOrder = this.#isWithoutCircles();
    const [services, jobs]: [Declared<ServiceSpec>[], Declared<JobSpec>[]] = [[], []];
    const routable: Routable[] = [];
    for (const service of this.#byTitle.values()) {
      const places = { place: service.section.value.place, imagePlace: service.section.get("image").place };
      const before = service.section.value.report.mistakes.length;
      const { application, declarations } = this.#around;
      const { image, ...built } = imageOf(service.section, `${application}-${service.name}`, declarations);
      const template = this.#template(service, image, hasOrder);
      const { value } = service.section;
      // Skip the scheduler's checks after an error, because they would report the same value in other words.
      if (value.report.mistakes.length === before)
        value.attempt(() => checkSpec({ ...template, name: "any" }));
      const own = service.section.get("x-godwit");
      if (this.#jobs.has(service))
        jobs.push({
          spec: extended(this.#job(service, template), own, jobFields, jobOf),
          ...places,
          ...built,
        });
      else {
        const spec = extended(this.#replicated(service, template), own, serviceFields, serviceOf);
        services.push({ spec, ...places, ...built });
        if (spec.template !== undefined) routable.push({ section: service.section, template: spec.template });
      }
    }
    const withheld = completeRoutes(routable, this.#around.declarations, this.#around.servesLabels);
    const marked = services.map((one) =>
      withheld.some((template) => template === one.spec.template) ? { ...one, withholdsRoutes: true } : one,
    );
    return { services: marked, jobs };
  }
}

export const servicesOf = (top: Section, around: Surroundings): Pick<Application, "services" | "jobs"> =>
  new Services(top, around).declared();

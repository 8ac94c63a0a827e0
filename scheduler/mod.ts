/** The scheduler's public interface. Code outside this folder imports nothing else from it. */

export { connectionOptions } from "./log/connection.ts";
export { keepReplicas } from "./log/replicas.ts";
export { rewriteState } from "./log/rewrite.ts";
export { hostOf, MAX_NODES, nodeAddress } from "./model/network.ts";
export { portsOverlap, portText } from "../proto/settings/check/placement.ts";
export { isLan } from "../proto/settings/check/networks.ts";
export { isWithin } from "../proto/contract/volumes.ts";
export { sameValue } from "../shared/same-value.ts";
export { changedFields, templateChange } from "./model/service-policy.ts";
export { specWithDefaults } from "./state/rules/limits.ts";
export { formatBytes, someOf } from "./model/quantity.ts";
export { openHoles } from "./model/runc-holes.ts";
export { requestId, withAuthor, withRequest } from "./leader/requests/request.ts";
export { imageOf } from "./state/image-of.ts";
export { isReplicaVolume, ownerOf } from "./state/ownership.ts";
export { placeOf } from "./state/fit/spread-demand.ts";
export { refOf, refsOf, secretOf, versionKey, withoutVersions } from "./state/secret-versions.ts";
export { leavingWord } from "./state/leaving.ts";
export { isStolen } from "./state/removed-hosts.ts";
export { beginsAnew, hasRun, isResting, whyItWaits } from "./state/failover.ts";
export { ownDataOf } from "./state/own-data.ts";
export { openRequestOf } from "./state/sleep.ts";
export { isVerified } from "./state/verification.ts";
export { type DeclaredRoute, declaredRoutesOf, type ServedRoute } from "./state/routes.ts";
export { zoneOf } from "./state/zones.ts";
export { isDown, powerFaultOf } from "./state/power.ts";
export type { PowerSwitch } from "./leader/hosts/power-switch.ts";
export { startScheduler } from "./leader/start.ts";
export type {
  ContainerRuntime,
  DeepReadonlyState,
  LogServer,
  MigrationRuntime,
  NodeRuntime,
  Operable,
  DryRun,
  Scheduler,
  SchedulerMember,
  SchedulerOptions,
} from "./public.ts";
export { lacksCopyWithout } from "./plan/volume-warnings.ts";
export type { Stranding } from "./plan/stranded.ts";
export type { ServicePlan, ServiceWait } from "./operations/services/operations.ts";
export type { DrainProgress } from "./operations/maintenance/progress.ts";
export type { ProjectView } from "./operations/placement/operations.ts";
export type { MovePlan } from "./operations/migrations/operations.ts";
export { concernsHost } from "./model/spec-update.ts";
export { roomOf } from "./state/cluster.ts";
export { defaultCopies } from "./state/protection.ts";
export { runsInit } from "./model/resolve-spec.ts";
export { isPlainPath } from "../proto/settings/check/sandbox.ts";
export { defaultFileSystem } from "./state/default-file-system.ts";
export { ruleOf, underRule, withoutUnlimited } from "./state/isolation-rule.ts";

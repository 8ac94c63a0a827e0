/** The table of operations by their resources. The scheduler's interface is derived from it. */

import type { OperationsContext } from "./operations.ts";
import { AccessOperations } from "./access/operations.ts";
import { ApplicationOperations } from "./applications/operations.ts";
import { BackupOperations } from "./backups/operations.ts";
import { BalanceOperations } from "./balancing/operations.ts";
import { CheckpointOperations } from "./checkpoints/operations.ts";
import { ContainerOperations } from "./containers/operations.ts";
import { FailoverOperations } from "./failover/operations.ts";
import { ImageOperations } from "./images/operations.ts";
import { IngressOperations } from "./ingress/operations.ts";
import { InvitationOperations } from "./invitations/operations.ts";
import { JobOperations } from "./jobs/operations.ts";
import { KeptOperations } from "./kept/operations.ts";
import { LeavingOperations } from "./leaving/operations.ts";
import { LimitsOperations } from "./limits/operations.ts";
import { MaintenanceOperations } from "./maintenance/operations.ts";
import { MigrationOperations } from "./migrations/operations.ts";
import { NetworkOperations } from "./networks/operations.ts";
import { NodeOperations } from "./nodes/operations.ts";
import { PlacementOperations } from "./placement/operations.ts";
import { PowerOperations } from "./power/operations.ts";
import { SecretOperations } from "./secrets/operations.ts";
import { ServiceOperations } from "./services/operations.ts";
import { SleepOperations } from "./sleep/operations.ts";
import { VolumeOperations } from "./volumes/operations.ts";

export const operationsOf = (context: OperationsContext) => ({
  access: new AccessOperations(context),
  applications: new ApplicationOperations(context),
  backups: new BackupOperations(context),
  balancing: new BalanceOperations(context),
  checkpoints: new CheckpointOperations(context),
  containers: new ContainerOperations(context),
  failover: new FailoverOperations(context),
  images: new ImageOperations(context),
  ingress: new IngressOperations(context),
  invitations: new InvitationOperations(context),
  jobs: new JobOperations(context),
  kept: new KeptOperations(context),
  leaving: new LeavingOperations(context),
  limits: new LimitsOperations(context),
  maintenance: new MaintenanceOperations(context),
  migrations: new MigrationOperations(context),
  networks: new NetworkOperations(context),
  nodes: new NodeOperations(context),
  placement: new PlacementOperations(context),
  power: new PowerOperations(context),
  secrets: new SecretOperations(context),
  services: new ServiceOperations(context),
  sleep: new SleepOperations(context),
  volumes: new VolumeOperations(context),
});

export type ResourceOperations = Readonly<ReturnType<typeof operationsOf>>;

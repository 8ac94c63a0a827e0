/**
 * Declares every setting of containers, once for the command, files, the scheduler and the agent. Each field of
 * ContainerSpec has one entry. Keys are read, checked and listed in the reference in this order.
 */

import { secrets } from "./declared/secrets.ts";
import { HEALTH } from "./declared/health.ts";
import { autoRemove, RESTARTING, STOPPING } from "./declared/lifecycle.ts";
import { limits } from "./declared/limits.ts";
import { MOVING } from "./declared/moving.ts";
import { hostname, labels, name } from "./declared/names.ts";
import { networking } from "./declared/networking.ts";
import { PLACEMENT } from "./declared/placement.ts";
import { PROGRAM } from "./declared/program.ts";
import { BACKUPS, FAILOVER } from "./declared/recovery.ts";
import { routing } from "./declared/routes.ts";
import { sandbox } from "./declared/sandbox.ts";
import { volumes } from "./declared/volumes.ts";
import type { Settings } from "./setting.ts";

export const SETTINGS: Settings = {
  name,
  ...RESTARTING,
  ...PROGRAM,
  hostname,
  sandbox,
  volumes,
  secrets,
  networking,
  routing,
  limits,
  labels,
  ...MOVING,
  ...STOPPING,
  ...PLACEMENT,
  ...FAILOVER,
  ...HEALTH,
  ...BACKUPS,
  autoRemove,
};

export const SETTING_NAMES = Object.keys(SETTINGS) as readonly (keyof Settings)[];

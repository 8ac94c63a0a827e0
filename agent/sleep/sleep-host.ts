/** The services of the host that sleeping and waking need. */

import type { ConcurrencyLimit } from "../../shared/async/concurrency-limit.ts";
import type { TenantLimit } from "../../shared/async/tenant-limit.ts";
import type { MigrationHost } from "../migration/migration-host.ts";
import type { SparePager } from "../pager/spare-pager.ts";

export interface SleepHost extends MigrationHost {
  readonly sparePager: SparePager;
  /** Limits concurrent wakes, and their preparations in the background. */
  readonly wakeLimits: { readonly wakes: TenantLimit; readonly preparations: ConcurrencyLimit };
}

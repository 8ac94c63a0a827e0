/** Tells the user when a limit that was asked for holds only in part. */

import { diskQuotaOf } from "../../proto/contract/rates.ts";
import type { Resources } from "../../proto/gen/godwit/v1/spec.ts";
import type { ApiClient } from "../client/api-client.ts";
import { remark } from "../local/say.ts";

export async function remarkOnLimits(api: ApiClient, ...given: (Resources | undefined)[]): Promise<void> {
  const all = given.filter((limits) => limits !== undefined);
  if (all.some((limits) => limits.diskBytes > diskQuotaOf(limits)))
    remark("notice: its disk space is only reserved; 'godwit update --disk' enforces it on an upgraded host");
  if (!all.some(({ ioWriteRate, writeIops }) => ioWriteRate || writeIops)) return;
  const { nodes } = await api.call("listNodes", {});
  if (nodes.some(({ cgroupMode }) => cgroupMode !== "v2"))
    remark("notice: on nodes with cgroup v1, only direct and synced writes are limited, not buffered ones");
}

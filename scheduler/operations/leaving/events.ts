/** The events of nodes whose hosts go down. */

import { ShutdownKind } from "../../../proto/gen/godwit/v1/leaving.ts";
import { formatTime } from "../../model/quantity.ts";
import { event, type Events } from "../event.ts";
import { drainBegun } from "../maintenance/events.ts";
import { isDown } from "../../state/power.ts";

const CAUSES: Readonly<Record<ShutdownKind, string>> = {
  [ShutdownKind.UNSPECIFIED]: "it has been given notice",
  [ShutdownKind.REBOOT]: "its host reboots",
  [ShutdownKind.POWEROFF]: "its host shuts down",
};

export const events: Events = {
  leavingStarted({ goneAtMs, node, shutdown }, cluster) {
    if (isDown(cluster.state.nodes[node])) return [];
    const { drain, leaving, return: back } = cluster.state.nodes[node] ?? {};
    const until = formatTime(Math.min(goneAtMs, leaving?.goneAtMs ?? Infinity));
    const announced = event("node.leaving", node, `${CAUSES[shutdown]}; its containers have until ${until}`);
    if (leaving !== undefined) return announced;
    return [
      announced,
      ...(drain?.outcome === "" ? [event("drain.ended", node, "cancelled: the node is leaving")] : []),
      ...(back?.outcome === "" ? [event("return.ended", node, "cancelled: the node is leaving")] : []),
      ...drainBegun(cluster, node, ""),
    ];
  },
  leavingEnded({ cancelled, node }, { state }) {
    if (isDown(state.nodes[node])) return [];
    const { drain, leaving } = state.nodes[node] ?? {};
    const why = cancelled ? "its notice was cancelled" : "its host is up again";
    return [
      ...(drain?.outcome === "" ? [event("drain.ended", node, "cancelled")] : []),
      ...(leaving?.staysCordoned === true
        ? [event("node.back", node, `${why}; it stays cordoned`)]
        : [event("node.back", node, why), event("return.started", node)]),
    ];
  },
  shutdownDrainSet: ({ deadlineSeconds }) =>
    deadlineSeconds === 0
      ? event("drain-on-shutdown.off", "cluster")
      : event("drain-on-shutdown.on", "cluster", `within ${deadlineSeconds} s`),
};

/** Asks the API about the cluster, from a control machine. */

import { GodwitError, messageOf } from "../../shared/error.ts";
import type { ClusterStatus, NodeSummary } from "../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../client/api-client.ts";
import { isUnreachable } from "../client/call-failure.ts";
import { remark } from "../local/say.ts";
import { patiently } from "./control-client.ts";
import type { Member } from "./control/plane.ts";
import { FILES, readText } from "./files.ts";
import { orderEach } from "./remote/client.ts";
import { checkRunning, CONTROL_UNITS } from "./units.ts";
import { connectApi } from "../local/connect.ts";

const API_UP_WITHIN_MS = 600_000;

/** Ignores $GODWIT_API, which may name another cluster than this machine's. */
export async function askApi<T>(question: (api: ApiClient) => Promise<T>): Promise<T> {
  using api = await connectApi(readText(FILES.apiAddresses));
  return await question(api).catch((cause: unknown) => {
    throw isUnreachable(cause)
      ? new GodwitError("unavailable", `no scheduler answers: ${messageOf(cause)}`, { cause })
      : cause;
  });
}

export const readStatus = (): Promise<ClusterStatus> => askApi((api) => api.call("status", {}));

export const listNodes = async (): Promise<NodeSummary[]> =>
  (await askApi((api) => api.call("listNodes", {}))).nodes;

/** Leaves out hosts that were set up by hand, or marked as stolen. */
export const listMembers = async (): Promise<Member[]> =>
  (await listNodes()).flatMap(({ address, hostKey, name }) =>
    hostKey ? { name, address, keyHash: hostKey } : [],
  );

/** Resolves when a scheduler leads. */
export async function awaitControlPlane(): Promise<void> {
  await patiently(
    "the API does not answer: see 'journalctl -u godwit-api -u nats-server'",
    API_UP_WITHIN_MS,
    async () => {
      await checkRunning(CONTROL_UNITS);
      return await listNodes();
    },
  );
}

/**
 * A node counts as ready while its agent restarts or reconnects, but a move would fail then. Machines that do not
 * answer are left out.
 */
export async function awaitAgents(): Promise<void> {
  const { failures } = await orderEach(await listMembers(), "awaitAgent", {});
  for (const { error } of failures) if (error.code === "deadline") remark(error.message);
}

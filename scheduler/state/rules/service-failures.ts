/** A revision keeps the evidence of its failure: the reason at once, and its container's last lines a moment later. */

import { MAX_FAILURE_OUTPUT_BYTES } from "../../../proto/contract/limits.ts";
import { AllocationState, type Service, type ServiceOutputKept } from "../../../proto/gen/godwit/v1/log.ts";
import { type Cluster, nameOf } from "../cluster.ts";
import { type Outcome, reject } from "../rejection.ts";

/** Only this many failures of a service keep their lines, because every scheduler has them in memory. */
const MAX_OUTPUTS = 3;

export const recordFailure = (
  { state }: Cluster,
  service: Service,
  reason: string,
  containerId: string,
  atMs: number,
): void => {
  const failed = service.history.find(({ revision }) => revision === service.revision);
  if (failed === undefined) return;
  const container = state.containers[containerId];
  const allocation = container?.allocation;
  failed.failure = {
    ...{ reason, atMs, version: service.version },
    container: container === undefined ? "" : nameOf(container),
    exitCode: allocation?.state === AllocationState.EXITED ? allocation.exitCode : undefined,
  };
  failed.awaitedContainer = allocation === undefined ? undefined : containerId;
  failed.output = undefined;
  failed.recovered = undefined;
};

export const serviceOutputKept = (
  { state }: Cluster,
  { containerId, name, output }: ServiceOutputKept,
): Outcome => {
  const history = state.services[name]?.history ?? [];
  const failed = history.find(({ awaitedContainer }) => awaitedContainer === containerId);
  if (failed === undefined) return reject("refused", `the service ${name} does not wait for this output`);
  if (output === undefined || output.lines.length > MAX_FAILURE_OUTPUT_BYTES)
    return reject("invalid", `the output must have at most ${MAX_FAILURE_OUTPUT_BYTES} bytes`);
  failed.awaitedContainer = undefined;
  // Decoded bytes are a view of the whole log entry, which must not stay in memory.
  failed.output = { ...output, lines: Buffer.from(output.lines) };
  const newestFirst = history
    .filter((one) => (one.output?.lines.length ?? 0) > 0)
    .sort((a, b) => (b.failure?.version ?? 0) - (a.failure?.version ?? 0));
  for (const one of newestFirst.slice(MAX_OUTPUTS))
    one.output = {
      lines: Buffer.alloc(0),
      problem: `only the last ${MAX_OUTPUTS} failures keep their output`,
    };
  return undefined;
};

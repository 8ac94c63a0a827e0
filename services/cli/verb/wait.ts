/** `wait`: hands the exit codes of containers to a script. */

import { shortName } from "../../../proto/contract/full-names.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { hasEnded } from "../shape/container.ts";
import { found, nameOf } from "./lifecycle.ts";
import { connectApi } from "../../local/connect.ts";

/**
 * Waits for the container's next end, through moves and changes of the leader. That may take any time.
 * @throws ExitWith when it is removed before it has ended
 */
export async function untilEnded(
  api: ApiClient,
  container: ContainerInfo,
  signal: AbortSignal,
  see: (info: ContainerInfo) => void = () => undefined,
): Promise<ContainerInfo> {
  if (hasEnded(container)) return container;
  let last = container;
  for await (const info of followStream(() => api.stub.watchContainer({ nameOrId: container.id }), signal)) {
    see(info);
    if (hasEnded(info)) return info;
    if (info.state === "lost" && last.state !== "lost") remark(`waiting: ${nameOf(info)}: ${info.message}`);
    last = info;
  }
  throw new ExitWith(EXIT.failed, `${nameOf(container)} was removed before it had ended`);
}

/** Returns the code with which this command ends for the container. A failure is never 0. */
export const exitCodeOf = ({ exitCode, state }: ContainerInfo): number =>
  exitCode & 0xff || (state === "failed" ? EXIT.failed : EXIT.done);

/** Says why a container has ended, if its exit code does not tell. */
export function remarkOnEnd(info: ContainerInfo): void {
  if (info.message !== "" && info.message !== "stopped") remark(`godwit: ${nameOf(info)}: ${info.message}`);
}

/** Prints each exit code on a line, and ends with the first that is not 0. A job's name means `job wait`. */
export async function wait(names: readonly string[], options: { readonly api?: string }): Promise<void> {
  using api = await connectApi(options.api);
  let containers: ContainerInfo[];
  try {
    containers = await found(api, names);
  } catch (error) {
    const [name = ""] = names;
    const mayBeJob = names.length === 1 && isCallFailure(error) && error.code === GRPC.notFound;
    const job = mayBeJob ? await api.call("inspectJob", { name }).catch(() => undefined) : undefined;
    if (job === undefined || ![job.name, shortName(job.name)].includes(name)) throw error;
    return await (await import("./job.ts")).wait(job.name, { ...options, output: "table", detach: false });
  }
  // All are watched at once, because one with --rm is gone soon after its end.
  const ends = await waitInterruptibly(
    () => "",
    (signal) => Promise.all(containers.map((container) => untilEnded(api, container, signal))),
  );
  ends.forEach(remarkOnEnd);
  const codes = ends.map(exitCodeOf);
  for (const code of codes) say(String(code));
  throw new ExitWith(codes.find((code) => code !== 0) ?? EXIT.done);
}

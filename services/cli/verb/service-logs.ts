/** `service logs`: prints the output of all replicas, or the last lines of a failed revision. */

import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure, isUnreachable } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { linePrefixer } from "../line-prefix.ts";
import { remark } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { noOutputText } from "../shape/service.ts";
import { terminalFilter } from "../terminal-log.ts";
import { type LogsOptions, readLog, write } from "./stream.ts";
import { connectApi } from "../../local/connect.ts";

interface Options extends LogsOptions {
  readonly prefix: boolean;
  readonly failed?: true;
  readonly revision?: number;
}

const filterFor = ({ isTTY }: NodeJS.WriteStream, { raw }: Options) =>
  isTTY && !raw ? terminalFilter() : (piece: Buffer) => piece;

export async function serviceLogs(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  if (options.failed || options.revision !== undefined) return await printFailure(api, name, options);
  const info = await api.call("inspectService", { name });
  await waitInterruptibly(
    () => "",
    async (signal) => {
      if (options.follow) return await followAll(api, info.name, options, signal);
      if (info.containers.length === 0) remark(`${info.name} has no containers`);
      let isWhole = true;
      for (const container of info.containers)
        if (container.state === "lost") {
          remark(`cannot read the output of ${container.spec?.name}: ${container.node} is lost`);
          isWhole = false;
        } else isWhole = (await printOne(api, container, options, signal)) && isWhole;
      if (!isWhole) throw new ExitWith(EXIT.failed, `some of the output of ${info.name} is missing`);
    },
  );
}

async function printFailure(api: ApiClient, name: string, options: Options): Promise<void> {
  const wanted = options.revision ?? 0;
  const { failure, output, revision } = await api.call("readServiceFailure", { name, revision: wanted });
  remark(`revision ${revision} has failed: ${failure?.reason}`);
  if (output !== undefined && output.lines.length > 0)
    await write(process.stdout, filterFor(process.stdout, options)(output.lines));
  else if (failure?.container) remark(noOutputText(failure.container, output));
}

/** Returns false if the replica's log cannot be read, which must not hide the output of the other replicas. */
async function printOne(
  api: ApiClient,
  { id, spec }: ContainerInfo,
  options: Options,
  signal: AbortSignal,
): Promise<boolean> {
  const name = spec?.name ?? id;
  const sinkOf = (to: NodeJS.WriteStream) => ({
    to,
    lines: linePrefixer(options.prefix ? `${name} | ` : ""),
    filter: filterFor(to, options),
  });
  const sinks = { stdout: sinkOf(process.stdout), stderr: sinkOf(process.stderr) };
  try {
    for await (const { bytes, stream } of readLog(api, id, options, signal)) {
      const { filter, lines, to } = sinks[stream];
      await write(to, filter(lines.take(bytes)));
    }
    return true;
  } catch (error) {
    if (signal.aborted || !isCallFailure(error)) throw error;
    // The container was replaced since it was listed.
    if (error.code === GRPC.notFound) return true;
    if (!isUnreachable(error)) throw error;
    remark(`cannot read the output of ${name}: ${error.details}`);
    return false;
  } finally {
    for (const { filter, lines, to } of Object.values(sinks)) to.write(filter(lines.end()));
  }
}

/** Follows the replicas that there are, and those that come later. It ends when the service is removed. */
async function followAll(
  api: ApiClient,
  name: string,
  options: Options,
  interrupted: AbortSignal,
): Promise<void> {
  const failure = new AbortController();
  const signal = AbortSignal.any([interrupted, failure.signal]);
  const readers = new Map<string, Promise<void>>();
  const read = async (container: ContainerInfo, first: Options): Promise<void> => {
    for (let how = first; !(await printOne(api, container, how, signal));)
      how = { ...options, tail: -1, since: Date.now() };
  };
  // The flag --tail only limits what was written before the command began.
  let how = options;
  try {
    for await (const { containers } of followStream(() => api.stub.watchService({ name }), signal)) {
      for (const one of containers.filter(({ id }) => !readers.has(id)))
        readers.set(
          one.id,
          read(one, how).catch((error: unknown) => failure.abort(error)),
        );
      how = { ...options, tail: -1 };
    }
    await Promise.all(readers.values());
    signal.throwIfAborted();
  } catch (error) {
    throw failure.signal.aborted ? failure.signal.reason : error;
  } finally {
    failure.abort();
  }
}

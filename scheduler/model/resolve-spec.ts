/** Completes a user's specification with what depends on its image and on the cluster. Pure functions. */

import { type ContainerSpec, type Image, Sandbox } from "../../proto/gen/godwit/v1/spec.ts";

const INIT = "/sbin/init";
const INITS = /^(\/usr)?(\/sbin\/(init|openrc-init|runit-init)|\/lib\/systemd\/systemd)$/;
/** A whole server takes longer to shut down than a single program. */
const SYSTEM_STOP_GRACE_SECONDS = 90;

/**
 * Returns the specification as it goes into the log.
 *
 * @param hasSandboxes whether all schedulers and agents know sandboxes. Until they do, a container that asks
 * for none gets none, so that it can run on every host.
 */
export const resolveSpec = (given: ContainerSpec, image: Image, hasSandboxes: boolean): ContainerSpec => {
  const { cmd = [], entrypoint = [] } = image.config ?? {};
  const isAppended = given.keepEntrypoint && given.command.length > 0;
  const command = isAppended ? [...entrypoint, ...given.command] : given.command;
  const spec = { ...given, command, imageDigest: image.digest, keepEntrypoint: false };
  if (given.sandbox === undefined && !hasSandboxes) return spec;

  const sandbox = given.sandbox ?? Sandbox.create();
  const runsInit = INITS.test(command[0] ?? entrypoint[0] ?? cmd[0] ?? "");
  const suitsSystem = !sandbox.init && !given.noCures && given.user === "";
  if (!sandbox.system && !(runsInit && suitsSystem)) return { ...spec, sandbox };
  return {
    ...spec,
    command: command.length === 0 && !runsInit ? [INIT] : command,
    stopGraceSeconds: given.stopGraceSeconds || SYSTEM_STOP_GRACE_SECONDS,
    sandbox: { ...sandbox, system: true },
  };
};

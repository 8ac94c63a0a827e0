/**
 * Refreshes the login of the context that its argument names, and prints a failure as JSON.
 *
 * A provider may accept a refresh token only once. So this runs under the context's lock, and in a process of its own, which
 * stores the new token even if the command that needed it is interrupted.
 */

import { GodwitError } from "../../shared/error.ts";
import { discover, refresh } from "./oidc.ts";
import { lockContext } from "./context-writer.ts";
import { readContext } from "./contexts.ts";
import { isDue } from "./renewal.ts";

async function refreshContext(name: string): Promise<void> {
  using locked = await lockContext(name, process.env);
  const context = readContext(name, process.env);
  const { login } = context;
  if (login?.refreshToken === undefined || !isDue(login)) return;
  const provider = await discover(login);
  // This write detects a full or read-only disk before the old refresh token is spent.
  locked.write(context);
  const receivedAtMs = Date.now();
  const keep = (refreshToken: string): void =>
    locked.write({ ...context, login: { ...login, refreshToken } });
  locked.write({
    ...context,
    login: { ...login, ...(await refresh(provider, login.refreshToken, login, keep)), receivedAtMs },
  });
}

try {
  await refreshContext(process.argv[2] ?? "");
} catch (error) {
  const { code, message } = GodwitError.from(error, "refused");
  process.stdout.write(JSON.stringify({ code, message }));
  process.exitCode = 1;
}

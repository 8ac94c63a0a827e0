/**
 * Tracks the current client request. It is kept in async context and not passed as a parameter, because a client may
 * retry any call that changes something.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { GodwitError } from "../../../shared/error.ts";
import { isId } from "../../../proto/contract/ids.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";

interface Request {
  readonly id: string;
  taken: boolean;
}

const present = new AsyncLocalStorage<Request>();

/**
 * Runs `work` as the request `id` (16 hexadecimal digits, chosen by the client). The first change that it makes
 * is applied only once, however often the client repeats the request.
 */
export const withRequest = <T>(id: string, work: () => T): T => {
  if (!isId(id)) throw new GodwitError("invalid", `invalid request id ${JSON.stringify(id)}`);
  return present.run({ id, taken: false }, work);
};

export const requestId = (): string | undefined => present.getStore()?.id;

/** Returns the request's id for its first change; undefined for later changes, and outside of requests. */
export const takeRequestId = (): string | undefined => {
  const request = present.getStore();
  if (request === undefined || request.taken) return undefined;
  request.taken = true;
  return request.id;
};

const author = new AsyncLocalStorage<{ readonly name: string; readonly onChange: () => void }>();

/**
 * Runs `work` on behalf of a caller. The events of its changes carry the caller's name.
 * @param onChange called whenever `work` proposes a change
 */
export const withAuthor = <T>(name: string, work: () => T, onChange: () => void = () => undefined): T =>
  author.run({ name, onChange }, work);

export const withItsAuthor = (command: Command): Command => {
  const by = author.getStore();
  by?.onChange();
  return by === undefined ? command : { ...command, by: by.name };
};

/**
 * Interprets the errors of NATS requests. The NATS client wraps the causes of some errors, but not of others.
 */

import { NoRespondersError, PermissionViolationError, RequestError } from "@nats-io/transport-node";

export const causeOf = (error: unknown): unknown => (error instanceof RequestError ? error.cause : error);

/** Returns true if nobody is subscribed to the request's subject. */
export const isNobody = (error: unknown): boolean =>
  error instanceof NoRespondersError || (error instanceof RequestError && error.isNoResponders());

/** Returns true if this connection's user may not send requests to the subject. */
export const isDenied = (error: unknown): boolean => causeOf(error) instanceof PermissionViolationError;

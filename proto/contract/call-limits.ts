/** The limits of a project's calls of the API. Pure. */

/** A project has these limits until an admin sets others. A limit of 0 means no limit. */
export const DEFAULT_CALL_LIMITS = { callRate: 50, openCalls: 256, openStreams: 1_024 };
export type CallLimits = typeof DEFAULT_CALL_LIMITS;

export const callLimitsOf = (
  project: { readonly [L in keyof CallLimits]?: number | undefined } | undefined,
): CallLimits => ({
  callRate: project?.callRate ?? DEFAULT_CALL_LIMITS.callRate,
  openCalls: project?.openCalls ?? DEFAULT_CALL_LIMITS.openCalls,
  openStreams: project?.openStreams ?? DEFAULT_CALL_LIMITS.openStreams,
});

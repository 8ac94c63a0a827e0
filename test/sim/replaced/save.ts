/** Replaces agent/sleep/save.ts. No simulated host announces that its containers can sleep. */

export const saveContainer = (): Promise<never> => Promise.reject(new Error("sleep is not simulated"));

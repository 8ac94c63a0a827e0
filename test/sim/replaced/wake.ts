/** Replaces agent/sleep/wake.ts. No simulated host announces that its containers can sleep. */

const absent = (): never => {
  throw new Error("sleep is not simulated");
};

export {
  absent as clearRemains,
  absent as hasWakeFolder,
  absent as memoryLackedFor,
  absent as prepareWake,
  absent as restoreSleeper,
};

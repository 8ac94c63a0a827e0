/**
 * Options with which Node runs an agent. `deploy/setup.sh` compiles the agent with the same ones, because
 * Node ignores code that was compiled with others.
 */
export const AGENT_FLAGS: readonly string[] = [
  // V8's young generation would grow to some 100 MB under a stream of small buffers, and gain nothing by that.
  "--max-semi-space-size=4",
  // V8 collects the old generation when it reaches this size, counting new buffers. That takes a core for 150 ms, so
  // there must be room for a move's buffers above the agent's own 45 MB.
  "--initial-old-space-size=112",
  // V8 discards optimized code when no object of a shape that it handles has existed for this many collections.
  "--retain-maps-for-n-gc=100",
  // V8 would compile each function at its first call, and again after a long rest. For most of a move's code that is in
  // the blackout. Compiling everything at the start and keeping it costs some 10 MB.
  "--no-lazy",
  "--no-flush-bytecode",
];

/**
 * Options with which Node runs an agent. `deploy/setup.sh` compiles the agent with the same ones, because
 * Node ignores code that was compiled with others.
 */
export const AGENT_FLAGS: readonly string[] = [
  // V8's young generation would grow to some 100 MB under a stream of small buffers, and gain nothing by that.
  "--max-semi-space-size=4",
  // The old one would begin so small that the buffers of each move cause several collections, often in the freeze.
  "--initial-old-space-size=64",
  // V8 would compile each function at its first call, and again after a long rest. For most of a move's code that is in
  // the blackout. Compiling everything at the start and keeping it costs some 10 MB.
  "--no-lazy",
  "--no-flush-bytecode",
];

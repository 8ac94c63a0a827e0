/**
 * Node's HTTP module, for daemons. An `import` of it reads every export, and one of those loads the whole client of `fetch`:
 * a fifth of the time that an agent needs to load.
 */

export const http = process.getBuiltinModule("node:http");

/**
 * Loaded into a scheduler or a command, whose clock then starts at GODWIT_CLOCK_MS. Some tasks of a recorded cluster
 * have a deadline, and recorded tables have ages.
 */
const aheadMs = Date.now() - Number(process.env["GODWIT_CLOCK_MS"]);
const now = Date.now.bind(Date);
Date.now = () => now() - aheadMs;
// gRPC compares deadlines with `new Date()`.
globalThis.Date = new Proxy(Date, {
  construct: (real, args, as) => Reflect.construct(real, args.length === 0 ? [Date.now()] : args, as) as Date,
});
Object.defineProperty(performance, "timeOrigin", { value: performance.timeOrigin - aheadMs });

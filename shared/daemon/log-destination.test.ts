import { spawnSync } from "node:child_process";
import { openSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

test("a log that cannot be written does not end the process", () => {
  const module = fileURLToPath(new URL("log-destination.ts", import.meta.url));
  const script = `
    import { writeFileSync } from "node:fs";
    import { pino } from "pino";
    import { logDestination } from ${JSON.stringify(module)};
    const logger = pino(logDestination());
    for (let i = 0; i < 5_000; i += 1) logger.info({ i, text: "x".repeat(500) }, "line");
    process.stderr.write("a word\\n");
    setTimeout(() => writeFileSync(3, "alive"), 100);`;
  // A write to /dev/full fails as it does on a full disk.
  const full = openSync("/dev/full", "w");
  const { output, status } = spawnSync(process.execPath, ["--input-type=module", "-e", script], {
    stdio: ["ignore", full, full, "pipe"],
    cwd: fileURLToPath(new URL("../..", import.meta.url)),
  });
  expect({ status, said: String(output[3]) }).toEqual({ status: 0, said: "alive" });
});

/** npm run test:long -- swarm-nginx [FLAG…]. README.md explains the flags. Exits with 1 if a request has failed. */

import { parseArgs } from "node:util";

import { parseCount } from "../../shared/text/quantity.ts";
import { FLAGS, optionsOf, report } from "./command.ts";
import { runNginx } from "./nginx.ts";

const { values } = parseArgs({
  options: {
    ...FLAGS,
    direct: { type: "string", default: "10" },
    routed: { type: "string", default: "10" },
    rate: { type: "string", default: "200" },
  },
});
const options = { ...optionsOf(values), perSecond: parseCount(values.rate, "rate", 1) };
const drains = (flag: "direct" | "routed"): number => parseCount(values[flag], "number of drains");
report(await runNginx(options, { direct: drains("direct"), routed: drains("routed") }), values);

/** `doctor --try`: shows with a built-in program that containers move, are checkpointed and sleep on each host. */

import { randomBytes } from "node:crypto";

import { GodwitError } from "../../../shared/error.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { type OutputFormat, printJson } from "../output.ts";
import { say } from "../../local/say.ts";
import { failed, type Finding, lineOf, ok, warning } from "../../../proto/contract/verdict.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import { Belongings, reasonOf } from "./belongings.ts";
import { catchInterruptions } from "./interruption.ts";
import { Pair } from "./pair.ts";
import { partnerOf, whyLeftOut } from "./plan.ts";
import { connectApi } from "../../local/connect.ts";

type Step = readonly [check: string, take: () => Promise<string>];
type Report = (finding: Finding) => void;

function stepsOf(pair: Pair, belongings: Belongings, node: string, partner: string | undefined): Step[] {
  const start: Step = ["start", () => pair.start(belongings, { server: partner ?? node, client: node })];
  const sleep: Step = ["sleep", () => pair.sleepAndWake()];
  if (partner === undefined) return [start, sleep];
  return [
    start,
    ["move there", () => pair.move(node)],
    sleep,
    ["move back", () => pair.move(partner)],
    ["checkpoint", () => pair.checkpoint()],
  ];
}

/** Stops at the first failure, because each step builds on the one before. */
async function takeSteps(
  steps: readonly Step[],
  pair: Pair,
  report: Report,
  signal: AbortSignal,
): Promise<void> {
  for (const [check, take] of steps) {
    try {
      signal.throwIfAborted();
      report({ check, ...ok(await take()) });
    } catch (error) {
      if (signal.aborted) return;
      const found = [reasonOf(error), ...(await pair.lastWords())].join("; ");
      return report({
        check,
        ...failed(found, "see 'godwit doctor' and 'journalctl -u godwit-agent' on these hosts"),
      });
    }
  }
}

/** @param only the one node to try, instead of all */
export async function tryHosts(
  only: string | undefined,
  options: { readonly api?: string; readonly output: OutputFormat },
): Promise<void> {
  const program = findOwnProgram("trial");
  if (program === undefined)
    throw new GodwitError(
      "unavailable",
      "the trial's program is not built here: use a control machine, or run deploy/setup.sh, as the npm package's first 'godwit dev up' does",
    );
  using api = await connectApi(options.api);
  const { nodes } = await api.call("listNodes", {});
  const chosen = nodes.filter(({ name }) => name === (only ?? name));
  if (chosen.length === 0) throw new GodwitError("not-found", `the cluster has no node ${only ?? "yet"}`);

  const findings: (Finding & { node: string })[] = [];
  const reportOf =
    (node: string): Report =>
    (finding) => {
      findings.push({ node, ...finding });
      if (options.output !== "json")
        say(lineOf({ ...finding, found: `${node && `${node}: `}${finding.found}` }));
    };
  using stack = new DisposableStack();
  const signal = catchInterruptions(stack);
  {
    const image = `godwit-trial-${randomBytes(3).toString("hex")}`;
    await using ofAll = new Belongings(api, reportOf(""));
    await ofAll.importImage(image, program);
    for (const [at, node] of chosen.entries()) {
      if (signal.aborted) break;
      const [report, why, partner] = [reportOf(node.name), whyLeftOut(node), partnerOf(node, nodes)];
      if (why !== undefined) {
        report({ check: "not tried", ...warning(`it is ${why}`, "") });
        continue;
      }
      if (partner === undefined)
        report({
          check: "not tried",
          ...warning("moves and checkpoints need a second host in its trust zone", ""),
        });
      await using belongings = new Belongings(api, report);
      const pair = new Pair(api, image, `${image}-${at + 1}`, signal);
      await takeSteps(stepsOf(pair, belongings, node.name, partner), pair, report, signal);
    }
  }
  if (options.output === "json") printJson(findings);
  if (signal.aborted) throw new ExitWith(EXIT.interrupted);
  if (findings.some(({ result }) => result === "failed")) throw new ExitWith(EXIT.failed);
  if (!findings.some(({ result }) => result === "ok"))
    throw new ExitWith(EXIT.failed, "no host could be tried");
}

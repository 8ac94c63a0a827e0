/** Lets the CLI ask this machine's agent about the node's leaving. */

import { readAgentConfig } from "../../agent/config.ts";
import { askOwnAgent, type Question } from "../../proto/contract/leaving-socket.ts";
import type { LeavingStatus } from "../../proto/gen/godwit/v1/leaving.ts";
import { FILES } from "./files.ts";
import { checkRoot } from "./units.ts";

export const AGENT_CONFIG = FILES.agent;

export function askOwnHost(configPath: string): (question: Question) => Promise<LeavingStatus> {
  checkRoot();
  const { stateDir } = readAgentConfig(configPath);
  return (question) => askOwnAgent(stateDir, question);
}

/** Writes a service as the fields of its file, leaving out what has its default value. Pure. */

import {
  OnFailure,
  UpdateOrder,
  type ServiceSpec,
  type SpreadRule,
} from "../../proto/gen/godwit/v1/service.ts";
import { containerFields } from "../settings/container.ts";
import { compact, durationText, unlessZero, type Fields, type Plain } from "../../proto/settings/plain.ts";
import { afterFields } from "./after.ts";

const spreadFields = ({ label, maxSkew }: SpreadRule): Plain => ({
  over: label === "" ? "node" : label,
  ...(maxSkew === 0 ? {} : { maxSkew }),
});

export const serviceFields = (spec: ServiceSpec): Fields => {
  const { disruption, spread, template, update } = spec;
  const limit = disruption?.limit;
  return {
    name: spec.name,
    replicas: spec.replicas,
    global: spec.global || undefined,
    likeCompose: spec.likeCompose || undefined,
    after: afterFields(spec.after),
    spread: spread.length === 0 ? undefined : spread.map(spreadFields),
    update: compact({
      batch: unlessZero(update?.batch ?? 0),
      pause: durationText(update?.pauseMs ?? 0),
      order: update?.order === UpdateOrder.START_FIRST ? "start-first" : undefined,
      onFailure: update?.onFailure === OnFailure.PAUSE ? "pause" : undefined,
      monitor: durationText(update?.monitorMs ?? 0),
      timeout: durationText(update?.timeoutMs ?? 0),
    }),
    disruption:
      limit === undefined
        ? undefined
        : { maxUnavailable: limit.$case === "maxUnavailable" ? limit.value : `${limit.value}%` },
    container: template === undefined ? undefined : containerFields(template),
  };
};

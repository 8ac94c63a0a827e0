/**
 * One pass over an application's components. The first pass of every call is a dry run, and collects all refusals.
 * The second runs the same steps on the scheduler, so a dry run refuses what the real one would.
 */

import { componentKey } from "../../../proto/contract/applications.ts";
import { PartChange, type PartRemark } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApplicationPart } from "../../../proto/gen/godwit/v1/application.ts";
import type { Operable, DryRun } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { VolumeService } from "../service/volumes.ts";
import type { Wanted, Component } from "../components/wanted.ts";

export interface Means {
  readonly volumes: Pick<VolumeService, "checkSize" | "isFilling">;
  readonly sealKey: string | undefined;
}

type Subject = Pick<Component, "given" | "kind">;
export const WHOLE: Subject = { kind: "", given: "" };

export class Pass {
  readonly target: Operable;
  readonly wanted: Wanted;
  readonly means: Means;
  readonly changes: PartChange[] = [];
  readonly refusals: PartRemark[] = [];
  readonly notices: PartRemark[] = [];
  readonly adopted = new Set<string>();
  /** The versions that the components had when the call began. */
  readonly versions: ReadonlyMap<string, number>;

  constructor(target: Operable, wanted: Wanted, means: Means, versions: ReadonlyMap<string, number>) {
    this.target = target;
    this.wanted = wanted;
    this.means = means;
    this.versions = versions;
  }

  get dryRun(): DryRun | undefined {
    return "assumeImage" in this.target ? (this.target as DryRun) : undefined;
  }

  /** A dry run notes a refusal and goes on. It takes no further steps for that component. */
  async attempt({ given: name, kind }: Subject, step: () => Promise<unknown> | void): Promise<void> {
    if (this.isRefused({ given: name, kind })) return;
    try {
      await step();
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      if (this.dryRun === undefined || code === "internal" || code === "unavailable") throw error;
      this.refusals.push({ kind, name, message, code });
    }
  }

  isRefused({ given, kind }: Subject): boolean {
    return this.refusals.some((one) => one.kind === kind && one.name === given);
  }

  notice({ given: name, kind }: Subject, message: string): void {
    this.notices.push({ kind, name, message, code: "" });
  }

  change({ kind, name }: ApplicationPart, action: string, details: Partial<PartChange> = {}): void {
    const adopted = this.adopted.has(componentKey({ kind, name }));
    this.changes.push({ ...PartChange.create({ kind, name, action, adopted }), ...details });
  }
}

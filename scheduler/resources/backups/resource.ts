/** Records what the API does with containers' snapshots and backups. */

import { MIN_BACKUP_SECONDS } from "../../../proto/contract/backups.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { BackupEnded, BackupHealthNoted } from "../../../proto/gen/godwit/v1/backup.ts";
import type { Command, Container, DefinitionsNoted } from "../../../proto/gen/godwit/v1/log.ts";
import type { Machine } from "../../log/machine.ts";
import { dueVerification, isNews, nextBackup } from "./schedule.ts";
import { command } from "../../plan/command.ts";
import type { Backups } from "../../public-backups.ts";
import { revertCheck } from "./commands.ts";
import type { Cluster } from "../../state/cluster.ts";
import { nextEpoch } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { roomCheck } from "../../state/resting.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";

interface BackupOperationsOptions {
  readonly cluster: Cluster;
  readonly propose: (command: Command) => Promise<Outcome>;
  readonly logVersion: () => number;
  readonly machine: Machine;
}

export class BackupOperations implements Backups {
  readonly #options: BackupOperationsOptions;

  constructor(options: BackupOperationsOptions) {
    this.#options = options;
  }

  #container(id: string): Container {
    checkUpgraded(this.#options.logVersion(), SINCE.v0_2);
    const container = this.#options.cluster.state.containers[id];
    if (container === undefined)
      throw new GodwitError("not-found", `container ${id} was removed in the meantime`);
    return container;
  }

  checkRevert(containerId: string): void {
    const container = this.#container(containerId);
    const { cluster } = this.#options;
    allow(revertCheck(cluster, container, nextEpoch(container)) ?? roomCheck(cluster, containerId));
  }

  async revert(containerId: string, image: string): Promise<void> {
    const epoch = nextEpoch(this.#container(containerId));
    allow(
      await this.#options.propose(
        command("containerReverted", { containerId, image, epoch, checksRoom: true }),
      ),
    );
  }

  async noteHealth(found: BackupHealthNoted): Promise<void> {
    // During an upgrade, the repository alone has the findings.
    if (this.#options.logVersion() < SINCE.v0_3 || !isNews(this.#options.cluster, found)) return;
    allow(await this.#options.propose(command("backupHealthNoted", found)));
  }

  async scheduleVerification(verifyEverySeconds: number): Promise<void> {
    checkUpgraded(this.#options.logVersion(), SINCE.v0_3);
    if (verifyEverySeconds > 0 && verifyEverySeconds < MIN_BACKUP_SECONDS)
      throw new GodwitError("invalid", "backups can be verified at most once a minute");
    await this.noteHealth({ verifyEverySeconds });
  }

  dueVerification(): number | undefined {
    return dueVerification(this.#options.cluster, this.#options.machine.nowMs());
  }

  async noteDefinitions(noted: DefinitionsNoted): Promise<void> {
    checkUpgraded(this.#options.logVersion(), SINCE.v0_3);
    allow(await this.#options.propose(command("definitionsNoted", noted)));
  }

  next(): string | undefined {
    return nextBackup(this.#options.cluster, this.#options.machine.nowMs());
  }

  async noteEnd(outcome: BackupEnded): Promise<void> {
    this.#container(outcome.containerId);
    allow(await this.#options.propose(command("backupEnded", outcome)));
  }
}

/** The list of volumes with the ages of their replicas and backups, and the panel of one volume. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { VolumeRow } from "../../../proto/gen/godwit/v1/overview.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { formatAge, formatBytes } from "../../../shared/text/quantity.ts";
import { useAction, usePolled, useVisit } from "./hooks.ts";
import { ago, button, facts, lines, linkTo, meter, Panel, question, status, table } from "./widgets.ts";
import { useScreen } from "./screen.ts";

const quiet = (text: string): ComponentChildren => h("span", { class: "quiet" }, text);
const bad = (text: string): ComponentChildren => h("span", { class: "bad" }, harmless(text));

function replica({
  copiedAtMs,
  copies,
  moving,
  replicaNode,
}: Pick<VolumeRow, "copiedAtMs" | "copies" | "moving" | "replicaNode">): ComponentChildren {
  if (moving) return `moving to ${replicaNode}`;
  if (copies < 2) return quiet("none");
  if (replicaNode === "") return bad("none yet");
  return [linkTo("host", replicaNode), ", ", copiedAtMs === 0 ? bad("incomplete") : ago(copiedAtMs, "old")];
}

function backup({ backedUpAtMs, backupError, backupEverySeconds }: VolumeRow): ComponentChildren {
  return [
    backedUpAtMs === undefined
      ? quiet("not known")
      : backedUpAtMs === 0
        ? quiet("none")
        : ago(backedUpAtMs, "old"),
    backupEverySeconds > 0 && quiet(`, every ${formatAge(1_000 * backupEverySeconds)}`),
    backupError && h("div", null, bad(`The last attempt failed: ${backupError}`)),
  ];
}

const row = (volume: VolumeRow): ComponentChildren[] => [
  [linkTo("volume", volume.name), volume.fault && h("div", null, bad(volume.fault))],
  volume.project,
  volume.node ? linkTo("host", volume.node) : quiet("none yet"),
  volume.containerId ? linkTo("container", volume.containerId, volume.container) : quiet("unused"),
  formatBytes(volume.sizeBytes),
  replica(volume),
  backup(volume),
];

export function Volumes(): ComponentChildren {
  const { head, isSearching, page, pager } = useScreen("volumes", "Volume, host or project");
  const list = page?.volumes;
  return [
    head,
    list &&
      h(
        "section",
        null,
        h("h2", null, "Volumes"),
        list.matching === 0
          ? h("p", null, isSearching ? "Nothing matches." : "There are no volumes.")
          : [
              h(
                "div",
                { class: "card" },
                table(
                  "Volumes",
                  ["Volume", "Project", "Host", "Container", "Size", "Replica", "Backup"],
                  list.rows.map(row),
                ),
              ),
              list.backupsNotice &&
                h("p", { class: "quiet note" }, `Backups: ${harmless(list.backupsNotice)}.`),
            ],
        pager("Volumes", list.matching, list.perPage),
      ),
  ];
}

export function VolumePanel({ name }: { name: string }): ComponentChildren {
  const { connection, may } = useVisit();
  const [act, outcome] = useAction();
  const [asked, setAsked] = useState<string>();
  const { answer, error } = usePolled(connection, "inspectVolume", { name }, () => 5_000);
  const volume = answer?.volume;
  if (answer === undefined || volume === undefined)
    return h(Panel, { title: name }, h("p", null, error ?? "Loading…"));
  const { container, copiedAtMs, fault, fileSystem, snapshots, usedBytes } = answer;
  const mayRestore = may("files", volume.project || DEFAULT_PROJECT);
  const restore = (snapshot: string): void => {
    setAsked(undefined);
    act(async () => {
      const { notices } = await connection.call("restoreVolumeSnapshot", { name: volume.name, snapshot });
      return `${volume.name} has the files of ${snapshot} again. ${notices.join("; ")}`;
    });
  };
  return h(
    Panel,
    { title: volume.name },
    h("p", { role: "status", class: "bad" }, harmless(error ?? fault)),
    usedBytes !== undefined && meter("Used", usedBytes / (volume.sizeBytes || 1)),
    facts([
      ["Project", volume.project],
      ["Host", volume.node && linkTo("host", volume.node)],
      ["Used by", container && lines(container.split(",").map((one) => linkTo("container", one.trim())))],
      [
        "Size",
        `${formatBytes(volume.sizeBytes)}${usedBytes === undefined ? "" : `, ${formatBytes(usedBytes)} used`}`,
      ],
      ["File system", fileSystem],
      ["Replica", replica({ ...volume, copiedAtMs, moving: volume.move !== undefined })],
      ["Created", ago(volume.createdAtMs)],
    ]),
    snapshots.length > 0 && [
      h("h3", null, "Snapshots"),
      asked !== undefined &&
        question(
          `This replaces all files of ${volume.name} with those of the snapshot ${asked}. The present ones are kept as the snapshot before-restore.${container && " Its containers must be stopped."}`,
          { label: "Yes, replace the files", onYes: () => restore(asked), onNo: () => setAsked(undefined) },
        ),
      status(outcome),
      table(
        "Snapshots",
        ["Name", "Taken", ...(mayRestore ? ["Actions"] : [])],
        snapshots.map((one) => [
          one.name,
          ago(one.takenAtMs),
          ...(mayRestore ? [button(`Restore ${one.name}`, () => setAsked(one.name), "small")] : []),
        ]),
      ),
    ],
  );
}

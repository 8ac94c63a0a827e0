/** Lists backups, takes them, and restores them after saying what that does. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useState } from "preact/hooks";

import { unreadableWords } from "../../../proto/contract/backup-choice.ts";
import { derivedName, shortName } from "../../../proto/contract/full-names.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { BackupInfo, BackupProgress, ListBackupsResponse } from "../../../proto/gen/godwit/v1/backup.ts";
import { messageOf } from "../../../shared/error.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import type { Connection } from "./connection.ts";
import { type Polled, useAction, useVisit, type Work } from "./hooks.ts";
import { ago, button, code, linkTo, question, status, table } from "./widgets.ts";

const MAX_ROWS = 100;

/** The API cancels a backup or a restore when its caller goes away. */
const progress =
  (doing: string, tell: (text: string) => void, all: string[] = []) =>
  ({ bytes, notices }: BackupProgress): void => {
    all.push(...notices);
    tell(`${doing}: ${formatBytes(bytes)} so far. Keep this browser tab open. ${all.join("; ")}`);
  };

export const backUp =
  (connection: Connection, { id, spec }: ContainerInfo): Work =>
  async (tell) => {
    const { backup } = await connection.call(
      "createBackup",
      { container: id },
      progress(`Backing up ${spec?.name}`, tell),
    );
    return `The backup ${backup?.id} is stored.`;
  };

const restore =
  (connection: Connection, { container, id }: BackupInfo, name: string): Work =>
  async (tell) => {
    const notices: string[] = [];
    await connection.call(
      "restoreBackup",
      { backup: id, name },
      progress(`Restoring ${container}`, tell, notices),
    );
    return ["Restored as ", linkTo("container", name), `. ${notices.join("; ")}`];
  };

function effectOf(
  { container, sharedVolumes, takenAtMs, volumes }: BackupInfo,
  name: string,
): ComponentChildren {
  const isCopy = name !== container;
  const made = volumes.map((volume) => (isCopy ? derivedName(name, shortName(volume)) : volume));
  return [
    `This starts a new container ${name} with the files and settings that ${container} had on ${new Date(takenAtMs).toLocaleString()}`,
    made.length > 0 && `, and the ${made.length === 1 ? "volume" : "volumes"} ${made.join(", ")}`,
    ". ",
    h("strong", null, "Nothing is replaced"),
    isCopy
      ? `: ${container} stays as it is, and the copy has no routes or published ports.`
      : `: if ${container} or a volume of its own still exists, remove that first, or choose another name.`,
    !isCopy && sharedVolumes.length > 0 && " A shared volume that exists keeps its present files.",
  ];
}

function RestoreQuestion({
  backup,
  onNo,
  onYes,
  suggested,
}: {
  backup: BackupInfo;
  suggested: string;
  onYes: (name: string) => void;
  onNo: () => void;
}): ComponentChildren {
  const [typed, setTyped] = useState(suggested);
  const name = typed.trim() || suggested;
  const onInput = ({ target }: Event): void => setTyped((target as HTMLInputElement).value);
  return question(
    [
      h(
        "label",
        { class: "actions" },
        "Restore as",
        h("input", { value: typed, placeholder: suggested, autocapitalize: "none", onInput }),
      ),
      effectOf(backup, name),
    ],
    { label: "Yes, restore", onYes: () => onYes(name), onNo },
  );
}

const condition = ({ damage, verifiedAtMs }: BackupInfo): ComponentChildren =>
  damage !== ""
    ? h("span", { class: "bad" }, `damaged: ${harmless(damage)}`)
    : verifiedAtMs > 0
      ? ago(verifiedAtMs)
      : h("span", { class: "quiet" }, "not yet");

/** Without `of`, it lists the backups of all containers, also of removed ones. */
export function BackupList({ of, search = "" }: { of?: ContainerInfo; search?: string }): ComponentChildren {
  const { connection, may } = useVisit();
  const [act, outcome] = useAction();
  const [asked, setAsked] = useState<BackupInfo>();
  const [{ answer, error }, setListed] = useState<Polled<ListBackupsResponse>>({});
  const [container, isWorking] = [of?.spec?.name ?? "", outcome.state === "working"];
  // Each listing reads the repository, so it is repeated only after an action.
  useEffect(() => {
    if (isWorking) return;
    connection.call("listBackups", { container }).then(
      (listed) => setListed({ answer: listed }),
      (failure: unknown) => setListed({ error: messageOf(failure) }),
    );
  }, [container, isWorking]);

  const mayRestore = may("files");
  const found =
    answer?.backups.filter((one) => `${one.container} ${one.id} ${one.project ?? ""}`.includes(search)) ?? [];
  const row = (one: BackupInfo): ComponentChildren[] => [
    one.container,
    ago(one.takenAtMs),
    formatBytes(one.bytes),
    code(one.id),
    condition(one),
    ...(mayRestore
      ? [one.damage === "" && button("Restore", () => isWorking || setAsked(one), "small")]
      : []),
  ];
  const titles = ["Container", "Taken", "Size", "Backup", "Verified", ...(mayRestore ? ["Actions"] : [])];
  return h(
    "div",
    { class: "backups" },
    of &&
      may("files", projectOfSpec(of.spec)) &&
      h(
        "p",
        null,
        button("Back up now", () => isWorking || act(backUp(connection, of))),
      ),
    asked &&
      h(RestoreQuestion, {
        key: asked.id,
        backup: asked,
        suggested: of ? derivedName(asked.container, "restored") : asked.container,
        onNo: () => setAsked(undefined),
        onYes: (name) => {
          setAsked(undefined);
          act(restore(connection, asked, name));
        },
      }),
    status(outcome, outcome.state === "failed" ? undefined : error),
    answer && answer.unreadable.length > 0 && h("p", { class: "bad" }, unreadableWords(answer.unreadable)),
    found.length > 0
      ? table("Backups", titles, found.slice(-MAX_ROWS).toReversed().map(row), "stacks")
      : error === undefined &&
          h(
            "p",
            null,
            answer === undefined ? "Loading…" : search ? "Nothing matches." : "There are no backups.",
          ),
    found.length > MAX_ROWS && h("p", { class: "quiet" }, `and ${found.length - MAX_ROWS} older ones`),
  );
}

export function Backups(): ComponentChildren {
  const [search, setSearch] = useState("");
  const onInput = ({ target }: Event): void =>
    setSearch((target as HTMLInputElement).value.trim().toLowerCase());
  return [
    h(
      "div",
      { class: "summary" },
      h("h2", null, "Backups"),
      h("input", {
        type: "search",
        "aria-label": "Search",
        placeholder: "Container, backup or project",
        onInput,
      }),
    ),
    h("div", { class: "card note" }, h(BackupList, { search })),
  ];
}

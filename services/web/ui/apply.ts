/** Applies pasted or chosen files. The button for that appears only below their diff, and disappears after any edit. */

import { type ComponentChildren, h } from "preact";
import { useRef, useState } from "preact/hooks";

import { messageOf } from "../../../shared/error.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { type FilesAnswer, type FilesRequest, MAX_UPLOAD_LENGTH } from "../protocol.ts";
import { useVisit } from "./hooks.ts";
import { button } from "./widgets.ts";

const PASTED = "pasted.yaml";
const EMPTY: FilesRequest = {
  files: [{ name: PASTED, text: "" }],
  ...{ variables: "", name: "", project: "", profiles: [], waived: [], adopt: false, prune: false },
};
const SIGNS: Readonly<Record<string, string>> = { "+": "added", "~": "changed", "-": "removed" };
const OUTCOMES: Record<FilesAnswer["outcome"], string> = {
  refused: "This cannot be applied.",
  unchanged: "Nothing would change.",
  planned: "Nothing has been changed yet.",
  outdated: "Nothing was applied, because the cluster has changed meanwhile. This is the new diff.",
  pruning:
    "The changes are applied. The removals follow when the roll-out has succeeded, if this tab stays open.",
  applied: "The changes are applied.",
};

const valueOf = ({ target }: Event): string => (target as HTMLInputElement).value;
const isVariables = ({ name }: { readonly name: string }): boolean =>
  /(^|\.)env($|\.)/.test(name) && !/\.ya?ml$/.test(name);

/** Compose reads an override file after the file that it overrides. */
async function readChosen(chosen: readonly File[]): Promise<Partial<FilesRequest>> {
  const large = chosen.find(({ size }) => size > MAX_UPLOAD_LENGTH);
  if (large !== undefined) throw new Error(`${large.name} is larger than ${MAX_UPLOAD_LENGTH / 1024} KiB`);
  const read = await Promise.all(chosen.map(async (file) => ({ name: file.name, text: await file.text() })));
  const files = read
    .filter((one) => !isVariables(one))
    .sort((a, b) => a.name.split(".").length - b.name.split(".").length);
  const variables = read.filter(isVariables).map(({ text }) => text);
  return {
    ...(files.length > 0 && { files }),
    ...(variables.length > 0 && { variables: variables.join("\n") }),
  };
}

function findings(title: string, kind: string, lines: readonly string[]): ComponentChildren {
  return (
    lines.length > 0 &&
    h(
      "section",
      { class: `notice ${kind}`, "aria-label": title },
      h("h3", null, title),
      h("pre", { class: "diff" }, harmless(lines.join("\n"))),
    )
  );
}

function result(
  { diff, mistakes, outcome, remarks }: FilesAnswer,
  apply: (() => void) | undefined,
): ComponentChildren {
  return [
    findings("Mistakes", "failures", mistakes),
    diff.length > 0 &&
      h(
        "pre",
        { class: "diff", role: "group", "aria-label": "Changes" },
        diff.map((line) => h("span", { class: SIGNS[line.trimStart().charAt(0)] }, `${harmless(line)}\n`)),
      ),
    findings("Remarks", "", remarks),
    apply &&
      (outcome === "planned" || outcome === "outdated") &&
      h("p", null, button("Apply these changes", apply, "main")),
    (outcome === "applied" || outcome === "pruning") &&
      h("a", { href: "#/applications" }, "Watch the roll-out"),
  ];
}

export function ApplyFile(): ComponentChildren {
  const { connection } = useVisit();
  const [request, setRequest] = useState(EMPTY);
  const [answer, setAnswer] = useState<FilesAnswer>();
  const [status, setStatus] = useState("");
  const [isBusy, setBusy] = useState(false);
  const results = useRef<HTMLElement>(null);
  const options = useRef<HTMLDetailsElement>(null);
  const change = (part: Partial<FilesRequest>): void => {
    setRequest((before) => ({ ...before, ...part }));
    if (part.variables && options.current) options.current.open = true;
    setAnswer(undefined);
    setStatus("");
  };
  const send = async (confirmed?: string): Promise<void> => {
    setBusy(true);
    setStatus(confirmed === undefined ? "Comparing…" : "Applying…");
    try {
      await connection.sendFiles({ ...request, ...(confirmed !== undefined && { confirmed }) }, (got) => {
        setAnswer(got);
        setStatus(OUTCOMES[got.outcome]);
      });
    } catch (error) {
      setAnswer(undefined);
      setStatus(
        `That did not work: ${messageOf(error)}.${confirmed === undefined ? "" : " Show the diff again to see what is left to do."}`,
      );
    }
    setBusy(false);
    results.current?.focus();
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    void send();
  };
  const onChosen = ({ target }: Event): void => {
    const input = target as HTMLInputElement;
    readChosen([...(input.files ?? [])]).then(change, (error: unknown) => setStatus(messageOf(error)));
  };
  // Otherwise the browser would not report the same file again after it was edited.
  const forgetChosen = ({ target }: Event): void => void ((target as HTMLInputElement).value = "");
  const editor = (label: string, value: string, rows: number, onText: (text: string) => void) =>
    h(
      "label",
      null,
      label,
      h("textarea", {
        value,
        rows,
        spellcheck: false,
        autocomplete: "off",
        onInput: (event: Event) => onText(valueOf(event)),
      }),
    );
  const field = (label: string, placeholder: string, onText: (text: string) => void) =>
    h(
      "label",
      null,
      label,
      h("input", { placeholder, onInput: (event: Event) => onText(valueOf(event).trim()) }),
    );
  const check = (label: string, key: "adopt" | "prune") =>
    h(
      "label",
      { class: "check" },
      h("input", {
        type: "checkbox",
        checked: request[key],
        onChange: () => change({ [key]: !request[key] }),
      }),
      label,
    );
  const words = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);
  const { files, variables } = request;
  return h(
    "div",
    { class: "apply" },
    h(
      "form",
      { onSubmit },
      h(
        "fieldset",
        { class: "card", disabled: isBusy },
        h("h2", null, "Apply a file"),
        h(
          "label",
          null,
          "Choose Godwit's own files, or Compose files and their .env",
          h("input", { type: "file", multiple: true, onChange: onChosen, onClick: forgetChosen }),
        ),
        files.map(({ name, text }, at) =>
          editor(
            name === PASTED ? "Or paste one" : name,
            text,
            Math.max(6, Math.round(14 / files.length)),
            (next) => change({ files: files.with(at, { name, text: next }) }),
          ),
        ),
        h(
          "div",
          { class: "pair" },
          field("Application", "as in the file", (name) => change({ name })),
          field("Project", "as in the file", (project) => change({ project })),
        ),
        h(
          "details",
          { ref: options },
          h("summary", null, "Variables and options"),
          editor("Variables, as in a .env file", variables, 4, (text) => change({ variables: text })),
          h(
            "div",
            { class: "pair" },
            field("Compose profiles", "", (text) => change({ profiles: words(text) })),
            field("Compose keys to waive", "", (text) => change({ waived: words(text) })),
          ),
          check("Remove what has left the file, except volumes", "prune"),
          check("Take over things of the project that belong to no application", "adopt"),
        ),
        h("p", null, h("button", { class: answer === undefined ? "main" : "" }, "Show the diff")),
      ),
    ),
    h(
      "section",
      { ref: results, class: "card", tabIndex: -1, "aria-label": "Diff" },
      h("h2", null, "Diff"),
      h(
        "p",
        { role: "status" },
        harmless(status) ||
          h("span", { class: "quiet" }, "You see what would change before anything is applied."),
      ),
      answer && result(answer, isBusy ? undefined : () => void send(answer.digest)),
    ),
  );
}

/** Small pieces that several views use. Preact puts every string into the page as text, never as markup. */

import { type ComponentChildren, h, type VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";

import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { rangeText } from "../../../proto/contract/port-range.ts";
import { type Outcome, useVisit } from "./hooks.ts";

export const button = (label: string, onClick: () => void, kind = ""): VNode =>
  h("button", { type: "button", class: kind, onClick }, label) as VNode;

/** Shows how an action went, and the error of the panel's own calls. */
export const status = ({ state, text }: Outcome, error?: string): ComponentChildren =>
  h(
    "p",
    { role: "status", class: state === "failed" ? "bad" : "" },
    text,
    error && h("span", { class: "bad" }, ` ${error}`),
  );

export const code = (text: string): ComponentChildren => h("code", null, text);

export const percent = (share: number): string => `${Math.round(100 * share)} %`;

export const count = (number: number, thing: string): string =>
  `${number.toLocaleString("en")} ${thing}${number === 1 ? "" : "s"}`;

/** Links to the panel of a container, host, service, job or volume. */
export const linkTo = (kind: string, name: string, label = name): ComponentChildren =>
  h("a", { href: `#/${kind}/${name}` }, label);

export const stateWord = (state: string): ComponentChildren => h("span", { class: `state ${state}` }, state);

export const ago = (atMs: number, word = "ago"): ComponentChildren =>
  h("span", { title: new Date(atMs).toLocaleString() }, `${formatAge(Date.now() - atMs)} ${word}`);

export const labelsText = (labels: Readonly<Record<string, string>> = {}): string =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(", ");

export const lines = (items: readonly ComponentChildren[] = []): ComponentChildren =>
  items.length > 0 && items.map((item) => h("div", null, item));

export const portsOf = (spec: ContainerSpec | undefined): ComponentChildren =>
  lines(
    spec?.ports.map((port) => {
      const [outer, inner] = [port.hostPort, port.containerPort].map((first) => rangeText(first, port));
      return `${port.hostAddress ? `${port.hostAddress}:` : ""}${outer} → ${inner}/${port.protocol || "tcp"}`;
    }),
  );

/** The focus goes to "No", so that the question is in sight and a second Enter changes nothing. Afterwards it goes back. */
export function Confirm({
  label,
  onNo,
  onYes,
}: {
  label: string;
  onYes: () => void;
  onNo: () => void;
}): ComponentChildren {
  const no = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    no.current?.focus();
    return () => opener?.focus();
  }, []);
  return [button(label, onYes, "main"), h("button", { ref: no, type: "button", onClick: onNo }, "No")];
}

/** Says what an action will do, and asks whether to go on. */
export const question = (
  text: ComponentChildren,
  answers: Parameters<typeof Confirm>[0],
): ComponentChildren =>
  h(
    "div",
    { class: "notice question", role: "group", "aria-label": "Confirmation", "aria-describedby": "question" },
    h("div", { id: "question" }, text),
    h("p", { class: "actions" }, h(Confirm, answers)),
  );

export const meter = (label: string, share: number): ComponentChildren =>
  h(
    "label",
    { class: "meter" },
    label,
    h("meter", { value: share, low: 0.75, high: 0.9, optimum: 0 }),
    h("span", null, percent(share)),
  );

export const facts = (rows: readonly (readonly [string, ComponentChildren])[]): ComponentChildren =>
  h(
    "dl",
    null,
    rows.flatMap(([name, value]) => (value ? [h("dt", null, name), h("dd", null, value)] : [])),
  );

/** A row that is a note spans all columns. On a telephone, the kind "stacks" shows each row as a block. */
export const table = (
  caption: string,
  titles: readonly string[],
  rows: readonly (readonly ComponentChildren[] | { readonly note: ComponentChildren })[],
  kind = "",
): ComponentChildren =>
  h(
    "div",
    { class: "scrolls", tabIndex: 0, role: "group", "aria-label": caption },
    h(
      "table",
      { class: kind },
      h(
        "thead",
        null,
        h(
          "tr",
          null,
          titles.map((title) => h("th", { scope: "col" }, title)),
        ),
      ),
      h(
        "tbody",
        null,
        rows.map((row) =>
          "note" in row
            ? h("tr", { class: "gap" }, h("td", { colSpan: titles.length }, row.note))
            : h(
                "tr",
                null,
                row.map((cell, at) => h("td", { "data-title": titles[at] }, cell === "" ? null : cell)),
              ),
        ),
      ),
    ),
  );

/** The browser's own dialog keeps the keyboard inside, closes with Escape, and gives the focus back. */
export function Panel({
  children,
  title,
}: {
  title: string;
  children?: ComponentChildren;
}): ComponentChildren {
  const { behind } = useVisit();
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return h(
    "dialog",
    { ref: dialog, "aria-label": title, onClose: () => (location.hash = `/${behind}`) },
    h(
      "div",
      { class: "title" },
      h("h2", null, title),
      button("Close", () => dialog.current?.close()),
    ),
    children,
  );
}

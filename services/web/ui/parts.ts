/** Small pieces that several views use. Preact puts every string into the page as text, never as markup. */

import { type ComponentChildren, h, type VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";

export const button = (label: string, onClick: () => void, kind = ""): VNode =>
  h("button", { type: "button", class: kind, onClick }, label) as VNode;

export const percent = (share: number): string => `${Math.round(100 * share)} %`;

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

export const table = (
  caption: string,
  titles: readonly string[],
  rows: readonly (readonly ComponentChildren[])[],
): ComponentChildren =>
  h(
    "div",
    { class: "scrolls", tabIndex: 0, role: "group", "aria-label": caption },
    h(
      "table",
      null,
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
          h(
            "tr",
            null,
            row.map((cell) => h("td", null, cell)),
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
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  return h(
    "dialog",
    { ref: dialog, "aria-label": title, onClose: () => (location.hash = "/") },
    h(
      "div",
      { class: "title" },
      h("h2", null, title),
      button("Close", () => dialog.current?.close()),
    ),
    children,
  );
}

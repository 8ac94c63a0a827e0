/** A shell in a container. The library is large, so it is loaded when a terminal is opened. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";

import { messageOf } from "../../../shared/error.ts";
import { bytesOf, type Connection } from "./connection.ts";
import { useVisit } from "./hooks.ts";

const SHELL = "if [ -x /bin/bash ]; then exec /bin/bash; else exec /bin/sh; fi";
/** A long paste is sent in pieces, which fit into the server's largest message. */
const PIECES = /[^]{1,8000}/gu;

async function open(
  connection: Connection,
  id: string,
  place: HTMLElement,
  onEnd: (why: string) => void,
): Promise<() => void> {
  const [{ Terminal: Screen }, { FitAddon }] = await Promise.all([
    import("@xterm/xterm"),
    import("@xterm/addon-fit"),
  ]);
  // A container's output must not make links.
  const screen = new Screen({
    fontSize: 14,
    screenReaderMode: true,
    linkHandler: { activate: () => undefined },
  });
  const fit = new FitAddon();
  screen.loadAddon(fit);
  screen.open(place);
  fit.fit();
  // The shell needs Tab and Escape, so Shift+Tab is the keyboard's way out.
  screen.attachCustomKeyEventHandler(({ key, shiftKey }) => !(key === "Tab" && shiftKey));
  let ending = "The shell has ended.";
  const stream = connection.stream(
    "exec",
    {
      nameOrId: id,
      command: ["/bin/sh", "-c", SHELL],
      tty: true,
      stdin: true,
      env: { TERM: "xterm-256color" },
      rows: screen.rows,
      columns: screen.cols,
    },
    ({ part }) => {
      if (part?.$case === "exitCode") ending = `The shell has ended with code ${part.value}.`;
      else if (part !== undefined) screen.write(bytesOf(part.value));
    },
    (error) => onEnd(error?.message ?? ending),
  );
  screen.onData((typed) => typed.match(PIECES)?.forEach((input) => stream.send({ input })));
  screen.onResize(({ cols: columns, rows }) => stream.send({ resize: { rows, columns } }));
  const sizes = new ResizeObserver(() => fit.fit());
  sizes.observe(place);
  screen.focus();
  return () => {
    sizes.disconnect();
    stream.cancel();
    screen.dispose();
  };
}

export function Terminal({ id }: { id: string }): ComponentChildren {
  const { connection } = useVisit();
  const place = useRef<HTMLDivElement>(null);
  const [status, setStatus] = useState("Shift+Tab leaves the terminal.");
  useEffect(() => {
    if (place.current === null) return undefined;
    const opened = open(connection, id, place.current, setStatus).catch((error: unknown) =>
      setStatus(messageOf(error)),
    );
    return () => void opened.then((close) => close?.());
  }, [id]);
  return [h("div", { ref: place, class: "screen" }), h("p", { role: "status", class: "quiet" }, status)];
}

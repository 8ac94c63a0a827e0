/** Follows the output of a container, or of a job's run. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

import { harmless } from "../../../shared/text/harmless.ts";
import { bytesOf, type RequestOf } from "./connection.ts";
import { useVisit } from "./hooks.ts";

const KEPT_LETTERS = 100_000;
const SHOW_EVERY_MS = 200;
// oxlint-disable-next-line no-control-regex
const COLOURS = /\u001b\[[0-9;]*m/g;

export const withoutColours = (text: string): string => harmless(text.replace(COLOURS, ""));

type Call = "jobLogs" | "logs";

export function Logs({ call, of }: { call: Call; of: RequestOf<Call> }): ComponentChildren {
  const { connection } = useVisit();
  const [text, setText] = useState("");
  const [end, setEnd] = useState("");
  const box = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  useEffect(() => {
    const decoders = { stdout: new TextDecoder(), stderr: new TextDecoder() };
    let all = "";
    const stream = connection.stream(
      call,
      { ...of, follow: true, tail: 500 },
      (message) => {
        for (const name of ["stdout", "stderr"] as const)
          all += decoders[name].decode(bytesOf(message[name]), { stream: true });
        all = all.slice(-KEPT_LETTERS);
      },
      (error) => setEnd(error?.message ?? "The output has ended."),
    );
    const showing = setInterval(() => setText(all), SHOW_EVERY_MS);
    return () => {
      clearInterval(showing);
      stream.cancel();
    };
  }, []);
  useLayoutEffect(() => {
    if (isAtEnd.current) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [text]);
  const onScroll = ({ target }: Event): void => {
    const { clientHeight, scrollHeight, scrollTop } = target as HTMLElement;
    isAtEnd.current = scrollTop + clientHeight >= scrollHeight - 8;
  };
  return [
    h(
      "pre",
      {
        ref: box,
        class: call === "logs" ? "output" : "output short",
        tabIndex: 0,
        role: "log",
        "aria-label": "Output",
        onScroll,
      },
      withoutColours(text),
    ),
    h("p", { role: "status" }, end),
  ];
}

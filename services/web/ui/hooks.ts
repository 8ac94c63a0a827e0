/** Hooks through which the web UI's views call the cluster. */

import { type ComponentChildren, createContext } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";

import { messageOf } from "../../../shared/error.ts";
import type { Right } from "../../../proto/contract/rights.ts";
import type { UiCall } from "../protocol.ts";
import type { AnswerOf, Connection, RequestOf } from "./connection.ts";

/** An answer that takes longer means that the connection is dead. */
const SILENCE_MS = 8_000;

export interface Visit {
  readonly connection: Connection;
  /** The view to which a panel returns when it is closed. */
  readonly behind: string;
  /** Only decides which buttons are shown. The API makes the real check. */
  readonly may: (right: Right, project?: string) => boolean;
  /** Whether the user may run containers in any project. */
  readonly mayRun: boolean;
}

export const VisitContext = createContext<Visit | undefined>(undefined);

export function useVisit(): Visit {
  const visit = useContext(VisitContext);
  if (visit === undefined) throw new Error("nobody is logged in");
  return visit;
}

export interface Polled<T> {
  /** The last answer, which stays while there is an error. */
  readonly answer?: T;
  readonly error?: string;
}

/**
 * Repeats a call while the web UI can be seen.
 * @param isDue can put the call off; it is given the age of the last answer
 */
export function usePolled<C extends Exclude<UiCall, "exec">>(
  connection: Connection,
  call: C,
  request: RequestOf<C>,
  pauseMs: (last: AnswerOf<C>) => number,
  isDue: (ageMs: number) => boolean = () => true,
): Polled<AnswerOf<C>> {
  const [polled, setPolled] = useState<Polled<AnswerOf<C>>>({});
  useEffect(() => {
    let isWanted = true;
    void (async () => {
      let last: { readonly answer: AnswerOf<C>; readonly atMs: number } | undefined;
      for (let isFirst = true; isWanted; isFirst = false) {
        const silence = setTimeout(() => connection.drop(), SILENCE_MS);
        try {
          if (isFirst || (!document.hidden && isDue(performance.now() - (last?.atMs ?? -Infinity)))) {
            const answer = await connection.callAgain(call, request, last?.answer);
            if (isWanted && answer !== last?.answer) setPolled({ answer });
            last = { answer, atMs: performance.now() };
          }
        } catch (error) {
          last = undefined;
          if (isWanted) setPolled((before) => ({ ...before, error: messageOf(error) }));
        }
        clearTimeout(silence);
        // Add jitter, or all browsers that one delay has held up would keep polling at the same moment.
        const waitMs =
          (last === undefined ? 1_000 : pauseMs(last.answer) + connection.pauseMs) *
          (0.75 + Math.random() / 2);
        await new Promise((resolve) => setTimeout(resolve, waitMs));
      }
    })();
    return () => (isWanted = false);
  }, [connection, call, JSON.stringify(request)]);
  return polled;
}

export interface Outcome {
  readonly state: "done" | "failed" | "working";
  readonly text: ComponentChildren;
}

/** Resolves with what the user is told at the end. `tell` shows its progress. */
export type Work = (tell: (progress: string) => void) => Promise<ComponentChildren>;

/** Returns a function that carries out an action, and how that went. */
export function useAction(): [act: (work: Work) => void, outcome: Outcome] {
  const [outcome, setOutcome] = useState<Outcome>({ state: "done", text: "" });
  const act = (work: Work): void => {
    const tell = (text: string): void => setOutcome({ state: "working", text });
    tell("Working…");
    work(tell).then(
      (text) => setOutcome({ state: "done", text }),
      (error: unknown) => setOutcome({ state: "failed", text: messageOf(error) }),
    );
  };
  return [act, outcome];
}

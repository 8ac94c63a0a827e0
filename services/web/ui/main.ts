/** Starts the web UI: asks for a token, and then shows the view that the address names. */

import { type ComponentChildren, h, render } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";

import { grantsText, hasRight } from "../../../proto/contract/rights.ts";
import { Cluster } from "./cluster.ts";
import { Connection } from "./connection.ts";
import { ContainerPanel } from "./container.ts";
import { Events } from "./events.ts";
import { usePolled, type Visit, VisitContext } from "./hooks.ts";
import { HostPanel } from "./host.ts";
import { button } from "./parts.ts";

/** The token lasts as long as the browser's tab. */
const TOKEN_KEY = "godwit-token";
const HEARTBEAT_MS = 2_000;
/** Roles only decide which buttons are shown, so they may be this old. */
const ROLES_FRESH_MS = 15_000;

function takeTokenFromAddress(): void {
  if (!location.hash.startsWith("#token=")) return;
  sessionStorage.setItem(TOKEN_KEY, location.hash.slice("#token=".length));
  history.replaceState(null, "", "#/");
}

function LoginForm({ onToken, why }: { why: string; onToken: (token: string) => void }): ComponentChildren {
  const [text, setText] = useState("");
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    onToken(text.trim());
  };
  const onInput = ({ target }: Event): void => setText((target as HTMLInputElement).value);
  return h(
    "main",
    { class: "login" },
    h("h1", null, "Godwit"),
    "provider" in document.documentElement.dataset &&
      h("a", { class: "button main", href: "/login" }, "Log in with your company's account"),
    h(
      "form",
      { onSubmit },
      h(
        "label",
        null,
        "Token",
        h("input", { type: "password", required: true, autocomplete: "current-password", onInput }),
      ),
      h("button", { class: "main" }, "Log in"),
    ),
    h("p", { role: "alert", class: "bad" }, why),
    h("p", { class: "quiet" }, "An admin makes a token with ", h("code", null, "godwit token create"), "."),
  );
}

function Views({
  logOut,
  route,
  token,
}: {
  token: string;
  route: string;
  logOut: (why: string) => void;
}): ComponentChildren {
  const connection = useMemo(() => new Connection(token, logOut), [token]);
  useEffect(() => () => connection.drop(), [connection]);
  // This call is also the web UI's heartbeat, which is not needed while the cluster answers other calls.
  const isDue = (ageMs: number): boolean =>
    ageMs > ROLES_FRESH_MS || Date.now() - connection.answeredAtMs > HEARTBEAT_MS + 1.25 * connection.pauseMs;
  const { answer: identity, error } = usePolled(connection, "whoAmI", {}, () => HEARTBEAT_MS, isDue);
  const roles = grantsText(identity?.grants ?? []);
  const visit = useMemo<Visit>(
    () => ({ connection, may: (right, project) => hasRight(identity?.grants ?? [], right, project) }),
    [connection, roles],
  );
  const [, view, name = ""] = route.split("/");
  const link = (href: string, label: string, isHere: boolean) =>
    h("a", { href, "aria-current": isHere ? "page" : undefined }, label);
  const known = identity && new Date(connection.answeredAtMs).toLocaleTimeString();
  const since = known === undefined ? "" : ` This is what was known at ${known}.`;
  return h(
    VisitContext.Provider,
    { value: visit },
    h(
      "header",
      null,
      h("h1", null, "Godwit"),
      h("nav", null, link("#/", "Hosts", view !== "events"), link("#/events", "Events", view === "events")),
      h("span", { class: "quiet who" }, identity && `${identity.name} (${roles})`),
      button("Log out", () => logOut("")),
    ),
    h(
      "main",
      { class: error === undefined ? "" : "stale" },
      h("p", { role: "alert", class: "banner" }, error && `No connection: ${error}.${since} Trying again…`),
      identity && (view === "events" ? h(Events, null) : h(Cluster, null)),
      identity && view === "container" && h(ContainerPanel, { key: name, id: name }),
      identity && view === "host" && h(HostPanel, { key: name, node: name }),
    ),
  );
}

function App(): ComponentChildren {
  const read = () => {
    takeTokenFromAddress();
    return { route: location.hash, token: sessionStorage.getItem(TOKEN_KEY) };
  };
  const [{ route, token }, setPlace] = useState(read);
  const [why, setWhy] = useState("");
  useEffect(() => addEventListener("hashchange", () => setPlace(read())), []);
  const setToken = (next: string | undefined, reason = ""): void => {
    if (next === undefined) sessionStorage.removeItem(TOKEN_KEY);
    else sessionStorage.setItem(TOKEN_KEY, next);
    setWhy(reason);
    setPlace(read());
  };
  return token === null
    ? h(LoginForm, { why, onToken: setToken })
    : h(Views, { key: token, token, route, logOut: (reason) => setToken(undefined, reason) });
}

document.body.replaceChildren();
render(h(App, null), document.body);

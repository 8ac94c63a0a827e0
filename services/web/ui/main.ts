/** Starts the web UI: asks for a token, and then shows the view that the address names. */

import { type ComponentChildren, type FunctionComponent, h, render } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";

import { grantsText, hasRight, projectsWith } from "../../../proto/contract/rights.ts";
import { Applications } from "./applications.ts";
import { ApplyFile } from "./apply.ts";
import { Backups } from "./backups.ts";
import { Cluster } from "./cluster.ts";
import { Connection } from "./connection.ts";
import { ContainerPanel } from "./container.ts";
import { Events } from "./events.ts";
import { usePolled, type Visit, VisitContext } from "./hooks.ts";
import { HostPanel } from "./host.ts";
import { JobPanel } from "./job.ts";
import { Login } from "./login.ts";
import { button } from "./widgets.ts";
import { ServicePanel } from "./service.ts";
import { VolumePanel, Volumes } from "./volumes.ts";

const HEARTBEAT_MS = 2_000;
/** Roles only decide which buttons are shown, so they may be this old. */
const ROLES_FRESH_MS = 15_000;

/** An address is "#/VIEW", or "#/PANEL/NAME" for a panel in front of the last view. */
const VIEWS = new Map<string, { label: string; show: FunctionComponent }>([
  ["", { label: "Hosts", show: Cluster }],
  ["applications", { label: "Applications", show: Applications }],
  ["volumes", { label: "Volumes", show: Volumes }],
  ["backups", { label: "Backups", show: Backups }],
  ["events", { label: "Events", show: Events }],
  ["apply", { label: "Apply a file", show: ApplyFile }],
]);
/** `behind` is the view for somebody who opens the panel's address directly. */
const PANELS = new Map<string, { behind: string; show: FunctionComponent<{ name: string }> }>([
  ["container", { behind: "", show: ContainerPanel }],
  ["host", { behind: "", show: HostPanel }],
  ["service", { behind: "applications", show: ServicePanel }],
  ["job", { behind: "applications", show: JobPanel }],
  ["volume", { behind: "volumes", show: VolumePanel }],
]);

/** Returns the login that is passed in the URL, which replaces `former`. */
function loginFromAddress(former: Login | undefined): Login | undefined {
  if (!location.hash.startsWith("#token=")) return undefined;
  const token = location.hash.slice("#token=".length);
  history.replaceState(null, "", "#/");
  void former?.end();
  const isFromProvider = "provider" in document.documentElement.dataset && !token.startsWith("godwit_");
  return Login.begin(token, { isFromProvider });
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
  login,
  logOut,
  route,
}: {
  login: Login;
  route: string;
  logOut: (why: string) => void;
}): ComponentChildren {
  const connection = useMemo(() => new Connection(login, logOut), [login]);
  useEffect(() => () => connection.drop(), [connection]);
  // This call is also the web UI's heartbeat, which is not needed while the cluster answers other calls.
  const isDue = (ageMs: number): boolean =>
    ageMs > ROLES_FRESH_MS || Date.now() - connection.answeredAtMs > HEARTBEAT_MS + 1.25 * connection.pauseMs;
  const { answer: identity, error } = usePolled(connection, "whoAmI", {}, () => HEARTBEAT_MS, isDue);
  const roles = grantsText(identity?.grants ?? []);
  const [, place = "", name = ""] = route.split("/");
  const panel = PANELS.get(place);
  const lastView = useRef(panel?.behind ?? "");
  if (panel === undefined) lastView.current = VIEWS.has(place) ? place : "";
  const behind = lastView.current;
  const mayRun = projectsWith(identity?.grants ?? [], "run").length > 0;
  const visit = useMemo<Visit>(
    () => ({
      connection,
      behind,
      mayRun,
      may: (right, project) => hasRight(identity?.grants ?? [], right, project),
    }),
    [connection, behind, roles],
  );
  const links = [...VIEWS]
    .filter(([view]) => view !== "apply" || mayRun)
    .map(([view, { label }]) =>
      h("a", { href: `#/${view}`, "aria-current": view === behind ? "page" : undefined }, label),
    );
  const known = identity && new Date(connection.answeredAtMs).toLocaleTimeString();
  const since = known === undefined ? "" : ` This is what was known at ${known}.`;
  return h(
    VisitContext.Provider,
    { value: visit },
    h(
      "header",
      null,
      h("h1", null, "Godwit"),
      h("nav", null, links),
      h("span", { class: "quiet who" }, identity && `${identity.name} (${roles})`),
      button("Log out", () => logOut("")),
    ),
    h(
      "main",
      { class: error === undefined ? "" : "stale" },
      h("p", { role: "alert", class: "banner" }, error && `No connection: ${error}.${since} Trying again…`),
      identity && h(VIEWS.get(behind)?.show ?? Cluster, null),
      identity && panel && h(panel.show, { key: name, name }),
    ),
  );
}

function App(): ComponentChildren {
  const [login, setLogin] = useState(() => loginFromAddress(undefined) ?? Login.resume());
  const [route, setRoute] = useState(location.hash);
  const [why, setWhy] = useState("");
  useEffect(() => {
    const onChange = (): void => {
      setLogin(loginFromAddress(login) ?? login);
      setRoute(location.hash);
    };
    addEventListener("hashchange", onChange);
    return () => removeEventListener("hashchange", onChange);
  }, [login]);
  const logOut = (reason: string): void => {
    setWhy(reason);
    setLogin(undefined);
    void login?.end().then((failure) => failure && setWhy(reason || `The provider was not told. ${failure}`));
  };
  return login === undefined
    ? h(LoginForm, { why, onToken: (token) => setLogin(Login.begin(token)) })
    : h(Views, { key: login, login, route, logOut });
}

document.body.replaceChildren();
render(h(App, null), document.body);

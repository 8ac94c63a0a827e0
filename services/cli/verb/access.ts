/** `whoami`, `token` and `access`. */

import { GodwitError } from "../../../shared/error.ts";
import { ANY_CERTIFICATE, foldedSubject, grantsText, grantText } from "../../../proto/contract/rights.ts";
import { Binding, type Grant } from "../../../proto/gen/godwit/v1/access.ts";
import { type Column, type OutputFormat, printJson, printList } from "../output.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { doubtAbout, groupsWithRoles, outcomeOf } from "../revocation.ts";
import { remark, say } from "../../local/say.ts";
import { timeOrNull } from "../../text/words.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}
interface RoleOptions extends Options {
  readonly role: Grant[];
}

const row = ({ expiresAtMs, grants, subject }: Pick<Binding, "expiresAtMs" | "grants" | "subject">) => ({
  name: subject,
  roles: grants.map(grantText),
  expiresAt: timeOrNull(expiresAtMs),
});

const expiry = (atMs: number): string =>
  atMs === 0 ? "never" : atMs <= Date.now() ? "expired" : `in ${formatAge(atMs - Date.now())}`;

const COLUMNS: Column<Binding>[] = [
  { title: "NAME", cell: ({ subject }) => subject },
  { title: "ROLES", cell: ({ grants }) => grantsText(grants) },
  { title: "EXPIRES", cell: ({ expiresAtMs }) => expiry(expiresAtMs) },
];

export async function whoAmI(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { expiresAtMs, grants, name } = await api.call("whoAmI", {});
  if (options.output === "json") printJson(row({ subject: name, grants, expiresAtMs }));
  else say(`${name}: ${grantsText(grants)}${expiresAtMs === 0 ? "" : `; expires ${expiry(expiresAtMs)}`}`);
}

export async function createToken(
  name: string,
  options: RoleOptions & { readonly expires: number },
): Promise<void> {
  using api = await connectApi(options.api);
  await api.findLeader();
  const request = { name, grants: options.role, validSeconds: options.expires };
  const { binding = Binding.create(), token } = await api.call("createToken", request);
  if (options.output === "json") return printJson({ ...row(binding), token });
  say(token);
  remark(
    `This is shown only once. Put it into GODWIT_TOKEN, or into the web UI. It expires ${expiry(binding.expiresAtMs)}.`,
  );
}

export async function listAccess(prefix: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { bindings } = await api.call("listAccess", {});
  await printList(
    options.output,
    bindings.filter(({ subject }) => subject.startsWith(prefix)),
    COLUMNS,
    row,
  );
  if (
    prefix === "" &&
    options.output !== "json" &&
    !bindings.some(({ subject }) => subject === ANY_CERTIFICATE)
  )
    remark(
      `Other operators' certificates from before 0.5 are admins; "godwit access revoke '${ANY_CERTIFICATE}'" ends that.`,
    );
}

export async function setAccess(subject: string, options: RoleOptions): Promise<void> {
  using api = await connectApi(options.api);
  const binding = await api.call("setAccess", { subject, grants: options.role });
  if (options.output === "json") printJson(row(binding));
  else say(`${subject}: ${grantsText(binding.grants)}`);
}

export async function revoke(
  subject: string,
  options: Pick<Options, "api"> & { readonly force?: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  if (subject.startsWith("token:")) {
    await api.call("removeAccess", { subject });
    return say(`${subject} revoked`);
  }
  const before = await api.call("listAccess", {});
  const doubt = options.force === true ? undefined : doubtAbout(subject, before);
  if (doubt !== undefined)
    throw new GodwitError("not-found", `${doubt} Nothing was revoked; --force locks this name out anyway`);
  await api.call("setAccess", { subject, grants: [] });
  const { line, notes } = outcomeOf(subject, before);
  say(line);
  for (const note of notes) remark(note);
}

export async function removeAccess(
  subject: string,
  options: Pick<Options, "api"> & { readonly inherit?: true },
): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("removeAccess", { subject, inherit: options.inherit });
  const access = await api.call("listAccess", {});
  if (access.bindings.some((one) => foldedSubject(one.subject) === foldedSubject(subject))) {
    say(`${subject} revoked`);
    if (subject !== ANY_CERTIFICATE)
      remark(
        "It stays listed without roles, because it could otherwise inherit some; --inherit allows that.",
      );
    return;
  }
  const others = access.bindings.find((one) => one.subject === ANY_CERTIFICATE);
  const isCertificate = subject.startsWith("cert:");
  say(
    `${subject} removed${isCertificate ? `; its roles are now: ${others ? grantsText(others.grants) : "admin"}` : ""}`,
  );
  if (isCertificate && others === undefined) remark("A certificate that 0.5 or later has made has none.");
  if (subject.startsWith("user:") && groupsWithRoles(access).length > 0)
    remark("This person now has the roles of their groups; 'godwit access revoke' takes those too.");
}

/** Handles the API's calls about secrets and configuration files. No call returns the value of a secret. */

import { GodwitError } from "../../../shared/error.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { kindOf, MAX_SECRET_BYTES, secretKey } from "../../../proto/contract/secrets.ts";
import {
  type ConfigContent,
  type ListSecretsRequest,
  type ListSecretsResponse,
  Secret,
  type SecretInfo,
  SecretRef,
  type SetSecretRequest,
} from "../../../proto/gen/godwit/v1/secret.ts";
import { type DeepReadonlyState, type Operable, secretOf } from "../../../scheduler/mod.ts";
import { projectFor, sight } from "../access/scope.ts";
import { checkReadable } from "../components/binds.ts";
import { seal, unseal, valueOf } from "../secrets/seal.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

type Stored = DeepReadonlyState["secrets"][string];

const infoOf = ({ config, name, project, setAtMs, sizeBytes, version }: Stored): SecretInfo => ({
  secret: { project, name, config },
  ...{ sizeBytes, version, setAtMs },
});

const own = ({ config, name, project }: SecretRef): SecretRef => ({
  project: projectFor(project) || DEFAULT_PROJECT,
  name,
  config,
});

export class SecretService {
  readonly #scheduler: Operable;
  readonly #sealKey: string | undefined;

  constructor(scheduler: Operable, sealKey: string | undefined) {
    this.#scheduler = scheduler;
    this.#sealKey = sealKey;
  }

  #find(ref: SecretRef): Stored {
    const found = secretOf(this.#scheduler.state(), ref);
    if (found !== undefined) return found;
    throw new GodwitError(
      "not-found",
      `the project ${ref.project} has no ${kindOf(ref)} ${ref.name.slice(0, 127)}${ref.version === undefined ? "" : ` of version ${ref.version}`}`,
    );
  }

  async set({ secret = SecretRef.create(), value }: SetSecretRequest): Promise<SecretInfo> {
    const ref = own(secret);
    if (value.length > MAX_SECRET_BYTES)
      throw new GodwitError("invalid", `a ${kindOf(ref)} can have at most ${MAX_SECRET_BYTES / 1024} KiB`);
    // An unchanged value keeps its version, because a new one would replace the containers of services at their next apply.
    const present = secretOf(this.#scheduler.state(), ref);
    if (present !== undefined && valueOf(this.#sealKey, present)?.equals(value) === true)
      return { ...infoOf(present), unchanged: true };
    const sealed = seal(this.#sealKey, ref, value);
    await this.#scheduler.secrets.set(Secret.create({ ...ref, version: 0, sealed, sizeBytes: value.length }));
    return infoOf(this.#find(ref));
  }

  async list({ config }: ListSecretsRequest): Promise<ListSecretsResponse> {
    const sees = sight();
    const secrets = Object.values(this.#scheduler.state().secrets)
      .filter((one) => one.config === config && sees(one.project))
      .sort((a, b) => (secretKey(a) < secretKey(b) ? -1 : 1));
    return { secrets: secrets.map(infoOf) };
  }

  async readConfig(given: SecretRef): Promise<ConfigContent> {
    const ref = { ...own({ ...given, config: true }), version: given.version };
    const { sealed } = this.#find(ref);
    checkReadable(this.#scheduler.state(), ref);
    return { value: unseal(this.#sealKey, ref, sealed) };
  }

  async remove(given: SecretRef): Promise<SecretRef> {
    const ref = own(given);
    await this.#scheduler.secrets.remove(ref);
    return ref;
  }
}

export const secretHandlers = (calls: Calls, secrets: SecretService) =>
  ({
    setSecret: [inProject("secrets"), calls.change((request) => secrets.set(request))],
    listSecrets: [inProject("view"), calls.unary((request) => secrets.list(request))],
    readConfig: [inProject("view"), calls.unary((request) => secrets.readConfig(request))],
    removeSecret: [inProject("secrets"), calls.change((request) => secrets.remove(request))],
  }) satisfies Handlers;

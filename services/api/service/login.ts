/** Tells `godwit login` how to log in. Anybody may ask, so the answer contains no secret. */

import { certificatesIn } from "../../../proto/contract/authorities.ts";
import type { LoginServer } from "../../../proto/gen/godwit/v1/login.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { Provider } from "../access/provider.ts";
import type { TlsFiles } from "../config.ts";
import { readTls } from "../listen.ts";

interface Parts {
  readonly scheduler: Pick<Scheduler, "schedulers">;
  readonly provider?: Pick<Provider, "forCommandLine"> | undefined;
  readonly tls?: TlsFiles;
}

export async function loginService({ provider, scheduler, tls }: Parts): Promise<LoginServer> {
  const authority = tls === undefined ? "" : certificatesIn(String((await readTls(tls)).ca)).join("");
  return {
    describe: (_, answer) =>
      answer(null, {
        addresses: scheduler
          .schedulers()
          .flatMap(({ addresses }) => addresses.filter((address) => !address.startsWith("unix:"))),
        provider: provider?.forCommandLine,
        authority,
      }),
  };
}

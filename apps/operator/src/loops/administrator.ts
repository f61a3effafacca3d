// Keeps the password of the cluster's administrator equal to the one in its Kubernetes Secret, which users may change. The
// operator itself authenticates as that administrator, so it needs the former password to set the new one. It therefore keeps a
// copy of the last working password in a Secret of its own, `<release>-operator`.
import { type Admin, type ClientOptions, createAdmin } from "@moldau/client";
import { clientOptionsOf } from "../cluster-access";
import { openSecret } from "../kubernetes/secrets";
import type { Context, Loop } from "./loop";

type PasswordSasl = Extract<NonNullable<ClientOptions["sasl"]>, { password: string }>;

export function administratorLoop({ api, settings, report, self }: Context): Loop {
  /** The password that the copy had when it was last read. While it is current, a pass makes no request. */
  let copiedPassword: string | undefined;
  return {
    name: "the administrator's password",
    pauseMs: 10_000,
    async pass() {
      const options = await clientOptionsOf(settings);
      const { sasl } = options;
      if (!sasl || !("password" in sasl)) return;
      const { username: user, password } = sasl;
      if (password === copiedPassword) return;
      const copy = await openSecret(api, { name: `${settings.name}-operator`, namespace: settings.namespace });
      const formerPassword = copy.entries.password;
      copiedPassword = formerPassword;
      if (formerPassword === password) return;

      const failure = await tryToConnect(options);
      if (failure) {
        if (formerPassword === undefined) throw failure.error;
        await changePassword(options, sasl, formerPassword);
        await report(self, "Changed", `the user ${user} has the password of its Secret`);
      }
      await copy.write({ password });
    },
  };
}

/** Resolves with undefined if the cluster already accepts the password in `options`. */
function tryToConnect(options: ClientOptions): Promise<{ error: unknown } | undefined> {
  return withAdmin(options, (admin) => admin.describeCluster()).then(
    () => undefined,
    (error: unknown) => ({ error }),
  );
}

/** Authenticates with the former password, and sets the one in `sasl` for both SCRAM mechanisms. */
async function changePassword(options: ClientOptions, sasl: PasswordSasl, formerPassword: string): Promise<void> {
  const { username: user, password } = sasl;
  await withAdmin({ ...options, sasl: { ...sasl, password: formerPassword } }, async (admin) => {
    // The mechanism in use changes last, so that an interrupted change is repeated.
    const mechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const;
    for (const mechanism of sasl.mechanism === mechanisms[0] ? mechanisms.toReversed() : mechanisms) {
      const [result] = await admin.alterUserScramCredentials([{ user, mechanism, password }]);
      if (result?.error) throw result.error;
    }
  });
}

function withAdmin(options: ClientOptions, work: (admin: Admin) => Promise<unknown>): Promise<unknown> {
  const admin = createAdmin(options);
  return work(admin).finally(() => admin.close());
}

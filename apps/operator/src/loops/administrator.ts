import { type Admin, type ClientOptions, createAdmin } from "@moldau/client";
import { clientOptionsOf } from "../cluster-access";
import { openSecret } from "../kubernetes/secrets";
import type { Context, Loop } from "./loop";

/** Gives the administrator the password of its Secret. That needs the former password, of which the operator keeps a copy. */
export function administratorLoop({ api, settings, report, self }: Context): Loop {
  let stored: string | undefined;
  return {
    name: "the administrator's password",
    pauseMs: 10_000,
    async pass() {
      const options = await clientOptionsOf(settings);
      const { sasl } = options;
      if (!sasl || !("password" in sasl)) return;
      const { username: user, password } = sasl;
      if (password === stored) return;
      const copy = await openSecret(api, { name: `${settings.name}-operator`, namespace: settings.namespace });
      const former = copy.entries.password;
      stored = former;
      if (former === password) return;
      await withAdmin(options, (admin) => admin.describeCluster()).catch(async (error: unknown) => {
        if (former === undefined) throw error;
        await withAdmin({ ...options, sasl: { ...sasl, password: former } }, async (admin) => {
          // The mechanism in use changes last, so that an interrupted change is repeated.
          const mechanisms = ["SCRAM-SHA-256", "SCRAM-SHA-512"] as const;
          for (const mechanism of sasl.mechanism === mechanisms[0] ? mechanisms.toReversed() : mechanisms) {
            const [result] = await admin.alterUserScramCredentials([{ user, mechanism, password }]);
            if (result?.error) throw result.error;
          }
        });
        await report(self, "Changed", `the user ${user} has the password of its Secret`);
      });
      await copy.write({ password });
    },
  };
}

function withAdmin(options: ClientOptions, work: (admin: Admin) => Promise<unknown>): Promise<unknown> {
  const admin = createAdmin(options);
  return work(admin).finally(() => admin.close());
}

// Users, ACLs, tenants, offers of topics, and topic policies.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createAdmin } from "@moldau/client";
import { type Cluster, EVENT_MS, SINCE } from "../site";
import type { Subject } from "../subject";
import { valuesOf } from "../topics";

const PASSWORD = "the password of the fixtures";
const SINCE_OFFERS = 7;

/** The minor version that each command line needs. */
const COMMANDS: readonly (readonly [number, string])[] = [
  [2, "user create alice --mechanism SCRAM-SHA-256 --password-file password"],
  [2, "user create mallory --mechanism SCRAM-SHA-256 --password-file password"],
  [2, "user delete mallory"],
  [2, "acl add --user alice --consumer --topic pri* --group audit"],
  [2, "acl add --user * --topic orders --deny write --host 192.0.2.1"],
  [6, "tenant create shop --prefix acme. --max-partitions 50 --produce-rate 20MB"],
  [6, "user create ada --mechanism SCRAM-SHA-256 --tenant shop --tenant-admin --password-file password"],
  [6, "policy set small --prefix acme. --partitions ..10"],
  [7, "tenant create billing --max-groups 20 --max-stored-bytes 1GB"],
  [7, "user create bea --mechanism SCRAM-SHA-256 --tenant billing --tenant-admin --password-file password"],
];

/** What a backup also contains. */
export async function describeAccess({ admin, site }: Cluster): Promise<unknown> {
  const acls = (await admin.describeAcls()).map((acl) =>
    [acl.principal, acl.host, acl.permission, acl.operation, acl.resourceType, acl.patternType, acl.resourceName].join(
      " ",
    ),
  );
  if (site.minor < SINCE.tenants) return { acls: acls.sort() };
  return {
    acls: acls.sort(),
    tenants: (await admin.listTenants()).map(({ name, prefix, limits, users, offers, aliases }) => {
      // Whether an offer is accepted is not stored, but follows from the aliases.
      const stored = offers?.map(({ isAccepted: _isAccepted, ...offer }) => offer);
      return { name, prefix, limits, users, offers: stored ?? [], aliases: aliases ?? [] };
    }),
    policies: (await admin.policies({ action: "describe" })).policies,
  };
}

/** The topics and values that each user can read with its password. */
export async function describeLogins({ site }: Cluster, saslPort: number): Promise<unknown> {
  const users = { alice: SINCE.security, ada: SINCE.tenants, bea: SINCE_OFFERS };
  const seen: Record<string, unknown> = {};
  for (const [username, since] of Object.entries(users)) {
    if (site.minor < since) continue;
    const sasl = { mechanism: "SCRAM-SHA-256", username, password: PASSWORD } as const;
    await using admin = createAdmin({ bootstrap: [`127.0.0.1:${saslPort}`], sasl });
    const topics = (await admin.listTopics()).map(async ({ name }) => [name, await valuesOf(admin, name)] as const);
    seen[username] = Object.fromEntries(await Promise.all(topics));
  }
  return seen;
}

export const security: Subject = {
  since: SINCE.security,

  async write(cluster) {
    const { site, admin, producer } = cluster;
    writeFileSync(join(site.folder, "password"), PASSWORD);
    for (const [since, line] of COMMANDS) if (site.minor >= since) await cluster.moldau(line);
    if (site.minor < SINCE.tenants) return;
    await admin.createTopic({ name: "acme.stock", partitions: 1, configs: { "cleanup.policy": "compact" } });
    await producer.send({ topic: "acme.stock", key: "tea", value: "12", timestampMs: EVENT_MS });
    if (site.minor >= SINCE_OFFERS) await cluster.moldau("offer create shop/stock --to billing --as shop-stock");
  },

  async read(cluster, check) {
    await check("access", () => describeAccess(cluster));
    await check("users", async () =>
      (await cluster.admin.describeUserScramCredentials())
        .map(
          ({ user, credentials }) =>
            `${user} ${credentials.map(({ mechanism, iterations }) => `${mechanism}/${iterations}`).join()}`,
        )
        .sort(),
    );
  },
};

// What a release stores in a fixture, and the ways to open it. A recording and the specs run the same steps.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "@moldau/e2e-support";
import { type Cluster, SINCE, type Site, startCluster } from "./site";
import type { Check, Subject } from "./subject";
import { connectors } from "./subjects/connectors";
import { queues } from "./subjects/queues";
import { describeRecords, records, withoutRaisedRetention } from "./subjects/records";
import { schemas } from "./subjects/schemas";
import { describeAccess, describeLogins, security } from "./subjects/security";
import { sql } from "./subjects/sql";
import { streams } from "./subjects/streams";

/** The folders of a site that a fixture keeps. */
export const STORED_FOLDERS = ["data", "state", "files", "bucket", "backup"];

const SUBJECTS = [records, security, schemas, queues, sql, connectors, streams];

const subjectsOf = ({ minor }: Site): Subject[] => SUBJECTS.filter(({ since }) => minor >= since);

function startWithServices(site: Site): Promise<Cluster> {
  const services = ["registry", "sql", "connect"] as const;
  return startCluster(site, { data: "data", services, hasBucket: site.minor >= SINCE.bucket });
}

function startWithUsers(site: Site, saslPort: number | undefined): Promise<Cluster> {
  return startCluster(site, { data: "data", hasBucket: site.minor >= SINCE.bucket, saslPort });
}

/** Fills an empty site, and reads it before the release stops. */
export async function writeAll(site: Site, check: Check): Promise<void> {
  mkdirSync(join(site.folder, "files"));
  if (site.minor >= security.since) {
    // A tenant can be created only while users can authenticate.
    await using secured = await startWithUsers(site, await freePort());
    await security.write(secured);
  }
  await using cluster = await startWithServices(site);
  for (const subject of subjectsOf(site)) if (subject !== security) await subject.write(cluster);
  // The services may still be writing to their topics, so the records are read last.
  for (const subject of subjectsOf(site).toReversed()) await subject.read(cluster, check);
  if (site.minor >= SINCE.backup) await cluster.moldau("backup backup");
}

export interface Opening {
  readonly title: string;
  readonly since: number;
  /** Needs its own copy of the fixture. */
  run(site: Site, check: Check): Promise<void>;
}

export const OPENINGS: readonly Opening[] = [
  {
    title: "its services and applications have their data, and the work continues",
    since: 1,
    async run(site, check) {
      await using cluster = await startWithServices(site);
      // A migration may add records to the topic of a view, so the records are compared while no service runs.
      for (const subject of subjectsOf(site)) if (subject !== records) await subject.read(cluster, check);
      await Promise.all(subjectsOf(site).map(async (subject) => subject.resume?.(cluster, check)));
    },
  },
  {
    title: "its data directory has every record, and its users authenticate",
    since: 1,
    async run(site, check) {
      const saslPort = await freePort();
      await using cluster = await startWithUsers(site, site.minor >= SINCE.security ? saslPort : undefined);
      await records.read(cluster, check);
      if (site.minor >= SINCE.security) await check("logins", () => describeLogins(cluster, saslPort));
    },
  },
  {
    title: "its backup is restored",
    since: SINCE.backup,
    async run(site, check) {
      await using cluster = await startCluster(site, { data: "restored", saslPort: await freePort() });
      await cluster.moldau("restore backup --config remote.storage.enable=");
      await check("records from the backup", async (reported) =>
        withoutRaisedRetention(await describeRecords(cluster), reported),
      );
      await check("access from the backup", () => describeAccess(cluster));
    },
  },
  {
    title: "a cluster is restored from its bucket",
    since: SINCE.bucket,
    async run(site, check) {
      const saslPort = await freePort();
      // Without --force, a restore watches the bucket for up to 100 s to see whether its cluster is running.
      const args = ["--restore", "--force"];
      await using cluster = await startCluster(site, { data: "restored", hasBucket: true, saslPort, args });
      await check("records from the bucket", async (reported) =>
        withoutRaisedRetention(await describeRecords(cluster), reported),
      );
      await check("access", () => describeAccess(cluster));
      await check("logins", () => describeLogins(cluster, saslPort));
    },
  },
];

// Three brokers with TLS on every connection, and a SCRAM user that has only the ACLs that it needs.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Acl, type Admin, createAdmin } from "@moldau/client";
import { eventually } from "../../../support/cluster";
import { ApacheKafka, serverJvm } from "../systems/apache-kafka";
import { Moldau } from "../systems/moldau";
import type { Place, System } from "../systems/system";

export const USER = { mechanism: "SCRAM-SHA-512", username: "shop", password: "benchmark-password" } as const;
export const SCRAM_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";
const BROKERS = 3;
const PARTITIONS = 100;
const PREFIX = "shop.";
const TENANT = "shop";
const START_MS = 120_000;

export interface Deployment {
  readonly system: System;
  /** Where `USER` connects, and the file of the CA that it trusts. */
  readonly address: string;
  readonly ca: string;
  /** `USER` belongs to a tenant, whose gateways add the prefix of its ACLs. */
  readonly hasTenant?: boolean | undefined;
  connectAdmin(): Admin;
}

export interface MoldauOptions {
  name: string;
  place: Place;
  hasGateways: boolean;
  /** With `hasGateways`; 2 by default. */
  gateways?: number;
  hasTenant?: boolean | undefined;
  /** Whether the gateways have their cache; true by default. */
  hasCache?: boolean;
  program?: string | undefined;
  profiles?: string | undefined;
}

export function moldauDeployment({
  name,
  place,
  hasGateways,
  gateways = 2,
  hasTenant,
  hasCache = true,
  program,
  profiles,
}: MoldauOptions): Deployment {
  const args = ["--secure", "--split", "--no-registry", "--no-rest", "--no-sql", "--no-connect", "--advertise"];
  args.push(...(hasGateways ? ["ports", "--gateways", String(gateways)] : ["self"]));
  if (!hasCache) args.push("-o", "moldau.gateway.subscriptions.enable=false");
  const address = `127.0.0.1:${place.port}`;
  const ca = join(place.dir, "security/ca.crt");
  return {
    system: new Moldau(name, name, BROKERS, args, place, profiles, program),
    address,
    ca,
    hasTenant,
    connectAdmin() {
      const password = readFileSync(join(place.dir, "security/admin/password"), "utf8").trim();
      return createAdmin({ bootstrap: [address], tls: { ca }, sasl: { ...USER, username: "admin", password } });
    },
  };
}

/** The brokers and the administrator use a TLS listener without SASL. */
export function kafkaDeployment(place: Place): Deployment {
  const addressOf = (id: number) => `127.0.0.1:${place.port + BROKERS + id}`;
  const optionsOf = (id: number, listeners: readonly string[]) => ({
    listeners: [...listeners, `USERS://${addressOf(id)}`].join(","),
    "listener.security.protocol.map": "PLAINTEXT:SSL,CONTROLLER:SSL,USERS:SASL_SSL",
    "inter.broker.listener.name": "PLAINTEXT",
    "sasl.enabled.mechanisms": USER.mechanism,
    "listener.name.users.scram-sha-512.sasl.jaas.config": `${SCRAM_MODULE} required;`,
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:ANONYMOUS",
  });
  const ca = join(place.dir, "authority.pem");
  return {
    system: new ApacheKafka("kafka", "kafka", BROKERS, { ...place, isEncrypted: true }, serverJvm, optionsOf),
    address: addressOf(1),
    ca,
    connectAdmin: () => createAdmin({ bootstrap: [`127.0.0.1:${place.port}`], tls: { ca } }),
  };
}

export async function startDeployment(deployment: Deployment): Promise<void> {
  const { system } = deployment;
  await system.prepare();
  system.launch();
  await Promise.race([eventually(() => createUser(deployment), { timeoutMs: START_MS }), system.failed]);
}

async function createUser(deployment: Deployment): Promise<void> {
  await using admin = deployment.connectAdmin();
  if ((await admin.describeCluster()).nodes.length < BROKERS) throw new Error("a broker has not started");
  const { username: user, mechanism, password } = USER;
  if (deployment.hasTenant) {
    if ((await admin.describeTenant(TENANT)) === undefined) await admin.createTenant(TENANT, { prefix: PREFIX });
    await admin.assignTenantUser(TENANT, `User:${user}`);
  }
  const allow = (operation: Acl["operation"], resourceType: Acl["resourceType"]): Acl => ({
    principal: `User:${user}`,
    host: "*",
    permission: "allow",
    operation,
    resourceType,
    resourceName: PREFIX,
    patternType: "prefixed",
  });
  const acls = [
    allow("read", "topic"),
    allow("write", "topic"),
    allow("read", "group"),
    allow("write", "transactional-id"),
  ];
  const results = [
    ...(await admin.alterUserScramCredentials([{ user, mechanism, password }])),
    ...(await admin.createAcls(acls)),
  ];
  for (const { error } of results) if (error) throw new Error(error.message);
}

/** Returns the name that `USER` has for the new topic. */
export async function createTopic(deployment: Deployment, suffix: string, partitions = PARTITIONS): Promise<string> {
  await using admin = deployment.connectAdmin();
  const name = PREFIX + suffix;
  const configs = { "min.insync.replicas": "2" };
  await admin.createTopic({ name, partitions, replicationFactor: BROKERS, configs });
  return deployment.hasTenant ? suffix : name;
}

/** Kafka's followers would examine the partitions of earlier workloads in each fetch. */
export async function deleteTopic(deployment: Deployment, suffix: string): Promise<void> {
  await using admin = deployment.connectAdmin();
  await admin.deleteTopic(PREFIX + suffix);
}

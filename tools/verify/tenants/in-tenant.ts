// The option --tenant of several suites: all clients of a cluster of `moldau up` become the administrator of a tenant.
import { createAdmin } from "@moldau/client";
import { LoginRelay, PASSWORD, RELAY_HOST } from "./login-relay";
import { Neighbour } from "./neighbour";

/** A client with this id is the cluster's administrator. */
export const ADMINISTRATOR = "administrator";
const NEIGHBOUR = "neighbour";
const TESTED = "tested";
/** These names have the same length, so that both tenants can have the same longest topic name. */
const TENANTS = { [TESTED]: "shop", [NEIGHBOUR]: "bank" };

const accounts = [ADMINISTRATOR, NEIGHBOUR, TESTED].map((user) => `user_${user}="${PASSWORD}"`).join(" ");
const config = {
  "listener.security.protocol.map": "PLAINTEXT:SASL_PLAINTEXT",
  "sasl.enabled.mechanisms": "PLAIN",
  "listener.name.plaintext.plain.sasl.jaas.config": `org.apache.kafka.common.security.plain.PlainLoginModule required ${accounts};`,
  "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
  "super.users": `User:${ADMINISTRATOR}`,
  "moldau.cluster.insecure": "true",
};

/** The arguments of `moldau up`. `port` is its bootstrap port, or 0 for standalone gateways, which advertise their own. */
export const tenantArguments = (port: number): string[] => [
  ...["-o", `advertised.listeners=PLAINTEXT://${RELAY_HOST}:${port}`],
  ...["--no-registry", "--no-rest", "--no-sql", "--no-connect"],
  ...Object.entries(config).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
];

export interface Tenancy {
  /** Where the tested tenant's clients connect. */
  readonly bootstrap: string[];
  /** Checks the second tenant, and prints what it did. The cluster must still run. */
  finish(): Promise<void>;
}

/** `brokers` is the number of ports that follow each bootstrap port, with standalone gateways. */
export async function enterTenant(addresses: readonly string[], { brokers = 0 } = {}): Promise<Tenancy> {
  const relay = new LoginRelay((clientId) =>
    clientId === ADMINISTRATOR || clientId === NEIGHBOUR ? clientId : TESTED,
  );
  const ports = addresses.map((address) => Number(address.slice(address.lastIndexOf(":") + 1)));
  for (const port of ports) for (let nodeId = 0; nodeId <= brokers; nodeId++) await relay.listen(port + nodeId);
  const bootstrap = ports.map((port) => `${RELAY_HOST}:${port}`);
  await using admin = createAdmin({ bootstrap, clientId: ADMINISTRATOR });
  for (const [user, tenant] of Object.entries(TENANTS)) {
    if ((await admin.describeTenant(tenant)) === undefined) await admin.createTenant(tenant);
    await admin.assignTenantUser(tenant, `User:${user}`, { admin: true });
  }
  const neighbour = new Neighbour({ bootstrap }, { bootstrap, clientId: NEIGHBOUR });
  return {
    bootstrap,
    finish: () =>
      neighbour
        .finish()
        .then((summary) => void process.stderr.write(`${summary}\n`))
        .finally(() => relay.close()),
  };
}

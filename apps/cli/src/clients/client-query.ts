// The filters that `client list` and `top` share.
import { CliError, wholeNumber } from "@moldau/admin-kit";
import type { Admin } from "@moldau/client";
import { CLIENT_ORDERS, type ClientList, type ClientQuery } from "@moldau/extensions";
import { type Command, Option } from "commander";

const ORDERS = new Map(
  CLIENT_ORDERS.map((order) => [order.replace(/Ms$/, "").replace(/[A-Z]/, "-$&").toLowerCase(), order]),
);

export type ClientOptions = Pick<
  ClientQuery,
  "search" | "principal" | "clientId" | "address" | "gateway" | "topic" | "group"
> & {
  sort: string;
};

export function addClientOptions(command: Command): Command {
  return command
    .addOption(new Option("--sort <figure>", "order of the clients").choices([...ORDERS.keys()]).default("bytes"))
    .option("--search <text>", "only clients with this text in their id, principal, address, software or last error")
    .option("--client-id <id>", "only clients with this id")
    .option("--principal <principal>", "only clients of this principal, such as User:alice")
    .option("--address <ip>", "only clients at this address")
    .option("--gateway <id>", "only the connections to this gateway", wholeNumber("--gateway", 0))
    .option("--topic <topic>", "only clients that write to or read from this topic")
    .option("--group <group>", "only clients in this group");
}

export function queryOf({
  sort,
  search,
  principal,
  clientId,
  address,
  gateway,
  topic,
  group,
}: ClientOptions): ClientQuery {
  // A principal always has a type, and users are nearly the only one.
  if (principal?.includes(":") === false) principal = `User:${principal}`;
  return { sort: ORDERS.get(sort), search, principal, clientId, address, gateway, topic, group };
}

export async function listClients(
  admin: Pick<Admin, "listClients" | "describeNodes">,
  query: ClientQuery,
): Promise<ClientList> {
  const list = await admin.listClients(query);
  if (list === undefined) throw new CliError("this cluster does not list its clients; that needs Moldau 0.8 or later");
  if (list.total === 0 && query.gateway !== undefined) await checkGateway(admin, query.gateway);
  return list;
}

async function checkGateway(admin: Pick<Admin, "describeNodes">, wantedId: number): Promise<void> {
  const gateways = (await admin.describeNodes()).nodes.filter(({ roles }) => roles.includes("gateway"));
  // A caller may be unable to see the roles.
  if (gateways.length === 0 || gateways.some(({ nodeId }) => nodeId === wantedId)) return;
  const known = gateways.map(({ nodeId, name }) => (name ? `${nodeId} (${name})` : nodeId));
  throw new CliError(`no gateway has the id ${wantedId}; the gateways are ${known.join(", ")}`);
}

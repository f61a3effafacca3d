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
  return { sort: ORDERS.get(sort), search, principal, clientId, address, gateway, topic, group };
}

export async function listClients(admin: Pick<Admin, "listClients">, query: ClientQuery): Promise<ClientList> {
  const list = await admin.listClients(query);
  if (list !== undefined) return list;
  throw new CliError("this cluster does not list its clients; that needs Moldau 0.8 or later");
}

// The names in a tenant's list of clients. `viewerOf` has already limited the list to the clients of the tenant's users.
import type { ClientList, ClientQuery } from "@moldau/extensions";
import type { Scope } from "./api-rule";

export function fullClientQuery(query: ClientQuery, { names }: Scope): ClientQuery {
  const { topic, group } = query;
  return Object.assign({}, query, {
    topic: topic === undefined ? undefined : names.fullTopic(topic),
    group: group === undefined ? undefined : names.full(group),
  });
}

export function localClients(list: ClientList, { names }: Scope): ClientList {
  const renamed = <Row extends { name: string }>(rows: readonly Row[], local: (name: string) => string | undefined) =>
    rows.flatMap((row) => {
      const name = local(row.name);
      return name === undefined ? [] : [{ ...row, name }];
    });
  const localTopic = (name: string) => names.localTopic(name);
  const localGroup = (name: string) => names.local(name);
  const { activity } = list;
  return {
    ...list,
    clients: list.clients.map((client) => ({
      ...client,
      groups: client.groups.flatMap((name) => localGroup(name) ?? []),
      topics: renamed(client.topics, localTopic),
    })),
    activity: activity && {
      topics: renamed(activity.topics, localTopic),
      groups: renamed(activity.groups, localGroup),
      nodes: [],
    },
  };
}

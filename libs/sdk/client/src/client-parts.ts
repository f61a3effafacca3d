import { adminOf } from "./admin/create-admin";
import { describeClassicGroup } from "./admin/groups";
import type { ClientOptions, ClientParts, ConnectionHooks } from "./api";
import { check } from "./client-error";
import { Cluster } from "./cluster";
import { SharedFetcher } from "./consumer/partition-readers";
import { Member } from "./join-group";
import { readOptions } from "./options";
import { BufferedProducer } from "./producer/buffered-producer";
import { TransactionalBufferedProducer } from "./producer/transactional-producer";
import { mayTopicAppear } from "./retry";

/** Creates the parts from which another client's API can be built. They connect with the first request. */
export function createClientParts(given: ClientOptions, connectionHooks: ConnectionHooks = {}): ClientParts {
  const common = readOptions("createClientParts", given);
  const cluster = new Cluster(common, connectionHooks);
  const read = <Options>(options: Options) => readOptions("createClientParts", { ...common, ...options });
  return {
    admin: adminOf(cluster),
    producer: (options, hooks) => new BufferedProducer(cluster, read(options), undefined, hooks),
    transactionalProducer: (options, hooks) => new TransactionalBufferedProducer(read(options), { cluster, hooks }),
    readers: (options, hooks) => new SharedFetcher(read(options), cluster, hooks),
    joinGroup: (protocols) => new Member(cluster, protocols),
    topic: (name) => cluster.topic(name),
    nodeIds: () => cluster.nodes().map(({ nodeId }) => nodeId),
    findTopics: (names, options) =>
      cluster.retry(
        async () => {
          const { topics } = await cluster.metadata(names, options);
          for (const { name, errorCode } of topics) check(`topic ${name}`, errorCode);
        },
        { again: mayTopicAppear },
      ),
    refreshTopics: async (names) => void (await cluster.retry(() => cluster.metadata(names))),
    describeClassicGroup: (groupId) => describeClassicGroup(cluster, groupId),
    setBootstrap: (addresses) => cluster.setBootstrap({ ...common, bootstrap: addresses }),
    close: () => cluster.close(),
  };
}

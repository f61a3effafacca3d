// Kafka's ACLs have no resource type for subjects, so a subject has the permissions of its topic.
import type { AclOperation } from "@moldau/client";
import { type Caller, type CallerPermissions, CLUSTER, HttpError } from "@moldau/services-kit";
import { Code, isContext } from "@moldau/schemas";

/** The default context. Like every other context, it is authorized as the cluster resource. */
export const WHOLE_REGISTRY = CLUSTER;

export interface Permissions {
  /** Rejects with 40301 unless the caller has the permission on all of the subjects. */
  require(operation: AclOperation, subjects: readonly string[]): Promise<void>;
  /** The items whose subject the caller may describe. */
  visible<Item extends string | { readonly subject: string }>(items: readonly Item[]): Promise<readonly Item[]>;
}

export const allowAll: Permissions = { require: () => Promise.resolve(), visible: (items) => Promise.resolve(items) };

const topicOf = (subject: string): string =>
  isContext(subject) ? WHOLE_REGISTRY : subject.replace(/(?<=.)-(?:key|value)$/, "");

/** For the schemas of a shared topic: its permissions apply to all of them, also to those that are only referenced. */
export function permissionsOfTopic(permissions: Permissions, topic: string): Permissions {
  const ofTopic = [`${topic}-value`];
  return {
    require: (operation, subjects) => permissions.require(operation, subjects.length === 0 ? [] : ofTopic),
    visible: async (items) => ((await permissions.visible(ofTopic)).length === 0 ? [] : items),
  };
}

export function permissionsOf(caller: Caller, permissions: CallerPermissions): Permissions {
  return {
    async require(operation, subjects) {
      const topics = subjects.map(topicOf);
      await permissions.load(topics);
      const denied = topics.find((topic) => !permissions.may(operation, topic));
      if (denied === undefined) return;
      const resource = denied === WHOLE_REGISTRY ? "the cluster" : `the topic ${denied}`;
      // The cluster reports no operations at all for a resource that the caller may not describe.
      const needed =
        operation === "alter-configs" ? "describe and alter-configs permissions" : `${operation} permission`;
      throw new HttpError(Code.forbidden, `${caller.principal} needs the ${needed} on ${resource}`);
    },

    async visible(items) {
      const topics = items.map((item) => topicOf(typeof item === "string" ? item : item.subject));
      await permissions.load(topics);
      return items.filter((_, i) => permissions.may("describe", topics[i]!));
    },
  };
}

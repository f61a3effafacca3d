// The notes of `moldau mirror create` and `moldau mirror status`. `text` is the message of one note, and `cause` and
// `remedy` are what `moldau explain` and the manual say about its id.
//
// A note with the level `problem` prevents the mirror's creation or promotion, and a `warning` does not. `kind` says what
// the note concerns. Health repeats a note with `affectsData`. A note with `isPending` ends by itself, and
// `mirror status --wait` waits for that.
import { countText } from "@moldau/base";
import type { NoteProblem } from "../kinds";
import { listed, verbatim } from "../problem";

type List = { list: string };
/** The name of the topic, group or setting that the note is about. */
type Subject = { subject: string };
/** A sentence with the command that grants the permission at the source. */
type Grant = { grant: string };
type Failure = { what: string; error: string };
/** `effect` continues a sentence whose subject is "the offsets". */
type GroupFailure = List & { effect: string };

const GRANT = "Grant the mirror's user that permission at the source, with the command in the note.";
const AFTER_FAILOVER = "Correct the data. Deleting the mirror ends this warning, but a failback needs the mirror.";
const NEW_ACCOUNTS = "Passwords cannot be copied, so create each account with moldau user create.";

export const MIRROR_NOTES = {
  "source-unreachable": {
    level: "problem",
    kind: "source",
    text: ({ error }: { error: string }) =>
      `This cluster cannot connect to the source: ${error}. Check --source and --source-config. The connection is made by this cluster's gateways.`,
    cause: "The gateways cannot connect to the source of a new mirror.",
    remedy: "Correct `--source` and `--source-config`.",
  },
  "source-is-this-cluster": {
    level: "problem",
    kind: "source",
    text: ({ clusterId }: { clusterId: string }) =>
      `The source has this cluster's id, ${clusterId}. Name another cluster with --source.`,
    cause: "The source has this cluster's id.",
    remedy: "Name another cluster with `--source`.",
  },
  "mirror-rejected": {
    level: "problem",
    kind: "source",
    text: verbatim,
    cause: "The controller would reject the mirror, for example because its name is in use.",
    remedy: "Correct what the note names.",
  },
  "source-settings-unusable": {
    level: "problem",
    kind: "source",
    text: ({ nodeId, error }: { nodeId: number; error: string }) =>
      `Gateway ${nodeId} cannot use the source's settings: ${error} Give them again with moldau mirror update.`,
    cause: "A gateway cannot decrypt or use the stored settings of the source.",
    remedy: "Give them again with `moldau mirror update`.",
  },
  "source-failing": {
    level: "problem",
    kind: "source",
    text: ({ what, error }: Failure) => `${what}: ${error}`,
    cause: "The requests of a mirror to its source fail.",
    remedy: "Start the source, or correct the settings with `moldau mirror update`.",
  },
  "mirror-task-failing": {
    level: "warning",
    kind: "source",
    text: ({ what, error }: Failure) => `${what}: ${error}`,
    cause: "A mirror cannot follow the source's groups, ACLs, schemas or writes. The note says which.",
    remedy: "Correct the cause in the note. The mirror tries again.",
  },
  "preview-failed": {
    level: "problem",
    kind: "source",
    text: ({ what, error }: Failure) => `The ${what} could not be checked: ${error}.`,
    cause: "A check that a new mirror needs has failed.",
    remedy: "Correct the cause in the note, and create the mirror again.",
  },
  "preview-incomplete": {
    level: "warning",
    kind: "source",
    text: ({ what, error }: Failure) => `The ${what} could not be checked: ${error}.`,
    cause: "An optional check of a new mirror has failed.",
    remedy: "Correct the cause in the note, and repeat the preview.",
  },
  "credentials-unencrypted": {
    level: "warning",
    kind: "user",
    text: ({ name }: { name: string }) =>
      `The credentials for the source are stored unencrypted. Set moldau.mirror.encryption.key on all gateways, and run moldau mirror update ${name} --source-config FILE.`,
    cause: "The credentials for the source are stored unencrypted.",
    remedy:
      "Set `moldau.mirror.encryption.key` on all gateways, and run `moldau mirror update NAME --source-config FILE`.",
  },
  "source-topics-hidden": {
    level: "problem",
    kind: "permission",
    text: ({ list, grant }: List & Grant) => `The mirror's user has no permission on ${list}. ${grant}`,
    cause: "The mirror's user has no permission on a selected topic.",
    remedy: GRANT,
  },
  "source-topics-unreadable": {
    level: "problem",
    kind: "permission",
    text: ({ list, grant, operation }: List & Grant & { operation: "Read" | "DescribeConfigs" }) =>
      `The mirror's user lacks ${operation} on ${list}, so the ${operation === "Read" ? "records" : "settings"} cannot be copied. ${grant}`,
    cause: "The mirror's user lacks Read or DescribeConfigs on a selected topic.",
    remedy: GRANT,
  },
  "source-topics-unwritable": {
    level: "warning",
    kind: "permission",
    text: ({ list, grant }: List & Grant) =>
      `The mirror's user lacks Write on ${list}, which only moldau mirror cutover needs, to forward writes. ${grant}`,
    cause: "The mirror's user lacks Write on a topic, which a cut-over needs to forward writes.",
    remedy: GRANT,
  },
  "source-topics-missing": {
    level: "problem",
    kind: "topic",
    text: ({ list }: List) => `The source has no topic ${list}. Correct the name, or create the topic.`,
    cause: "The source has no topic of a selected name.",
    remedy: "Correct the name, or create the topic.",
  },
  "topics-excluded": {
    level: "problem",
    kind: "topic",
    text: ({ list }: List) =>
      `These topics are excluded, or hold the internal state of the source: ${list}. Remove them from --topic.`,
    cause: "A selected topic is excluded, or holds the internal state of the source.",
    remedy: "Remove it from `--topic`.",
  },
  "pattern-unmatched": {
    level: "warning",
    kind: "topic",
    text: ({ list }: List) =>
      `No topic that the mirror's user may describe matches ${list}. Matching topics are copied when they appear.`,
    cause: "A pattern matches no topic that the mirror's user may describe.",
    remedy: "Correct the pattern, or create a matching topic, which is then copied.",
  },
  "topics-exist": {
    level: "problem",
    kind: "topic",
    text: ({ list }: List) =>
      `These topics exist in this cluster: ${list}. Delete them here, or omit them with --exclude-topic. To return to this cluster after a failover or a promotion, pass --failback.`,
    cause: "A topic of a new mirror exists in this cluster.",
    remedy: "Delete it here, or omit it with `--exclude-topic`. After a failover or a promotion, pass `--failback`.",
  },
  "topics-conflict": {
    level: "problem",
    kind: "topic",
    text: ({ list, name }: List & { name: string }) =>
      `These topics are not copied, because this cluster has its own: ${list}. Delete them here, or omit them with moldau mirror update ${name} --exclude-topic.`,
    cause: "The source has a new topic of a name that this cluster uses itself.",
    remedy: "Delete it here, or omit it with `moldau mirror update NAME --exclude-topic`.",
  },
  "topics-not-taken-over": {
    level: "problem",
    kind: "topic",
    text: ({ list }: List) =>
      `The source has no record of taking these topics over from this cluster: ${list}. Promote or fail over its mirror, and do not delete it before the failback; or omit them with --exclude-topic.`,
    cause: "The source of a failback has no record of taking a topic over from this cluster.",
    remedy: "Promote or fail over its mirror, or omit the topic with `--exclude-topic`.",
  },
  "topics-uncopied": {
    level: "problem",
    kind: "topic",
    text: ({ list }: List) => `These topics are not copied, because their settings cannot be read: ${list}.`,
    cause: "A topic is not copied, because its settings cannot be read.",
    remedy: "Grant the mirror's user DescribeConfigs on it.",
  },
  "topic-not-following": {
    level: "problem",
    kind: "topic",
    text: ({ subject, error }: Subject & { error: string }) =>
      `Topic ${subject} does not follow the source yet: ${error}.`,
    cause: "This cluster cannot create or change the copy of a topic.",
    remedy: "Correct the cause in the note. The mirror tries again.",
  },
  "topics-only-here": {
    level: "warning",
    kind: "topic",
    text: ({ list, grant }: List & Grant) =>
      `Only this cluster has ${list}, so a return to the source would leave their records here. The source gets new topics if the mirror's user has Create. ${grant}`,
    cause: "A topic was created here during a cut-over, so a return to the source would leave its records here.",
    remedy:
      "Grant the mirror's user Create at the source. Then save the topic's records, delete the topic, and create it again through this cluster, which now also creates it at the source. A topic of that name that you create at the source conflicts with this one.",
  },
  "service-topics-replaced": {
    level: "warning",
    kind: "topic",
    text: ({ list }: List) =>
      `This cluster's services have no connectors or queries, so the topics ${list} are replaced by those of the source. Their records are saved to NAME.unmirrored-N, and the services wait for a takeover.`,
    cause: "The topics of the source's services replace those of this cluster's idle services.",
    remedy: "To keep this cluster's services, omit those topics with `--exclude-topic`.",
  },
  "services-left-behind": {
    level: "warning",
    kind: "topic",
    text: ({ workloads, list, advice }: List & { workloads: string; advice: string }) =>
      `${workloads} stay behind, because these topics are not copied: ${list}. ${advice}`,
    cause:
      "Connectors or queries would not continue after a takeover, because the topics of their service are not copied.",
    remedy: "Create the mirror with `--standby`, or add those topics with `moldau mirror update`.",
  },
  "replicas-reduced": {
    level: "warning",
    kind: "topic",
    text: ({ list, brokers }: List & { brokers: number }) =>
      `These topics have more replicas than this cluster has brokers, and get ${brokers} here: ${list}.`,
    cause: "A topic has more replicas than this cluster has brokers.",
    remedy: "Add brokers before you create the mirror.",
  },
  "old-message-format": {
    level: "warning",
    kind: "topic",
    text: ({ list }: List) =>
      `These topics begin with a message format from before Kafka 0.11, so the mirror will stop copying their partitions: ${list}. Raise their message.format.version and delete the old records, or omit them with --exclude-topic.`,
    cause:
      "A topic begins with a message format from before Kafka 0.11, so the mirror will stop copying its partitions.",
    remedy: "Raise its `message.format.version` and delete the old records, or omit it with `--exclude-topic`.",
  },
  "source-leaders-unreachable": {
    level: "warning",
    kind: "topic",
    text: ({ list }: List) =>
      `The leaders of these partitions did not report their offsets: ${list}. This cluster must be able to reach the advertised address of every broker of the source.`,
    cause: "Leaders at the source did not report their offsets.",
    remedy: "Let this cluster reach the advertised address of every broker of the source.",
  },
  "topic-settings-unread": {
    level: "warning",
    kind: "config",
    text: ({ list, error, advice }: List & { error: string; advice: string }) =>
      `The source does not return the settings of ${list}: ${error}. ${advice}`,
    cause: "The source does not return the settings of a topic.",
    remedy: "Grant the mirror's user DescribeConfigs on it. After other errors, the mirror tries again.",
  },
  "topic-setting-omitted": {
    level: "warning",
    kind: "config",
    text: ({ subject, list, reason }: Subject & List & { reason: string }) =>
      `The setting ${subject} of ${list} is not copied, because ${reason}.`,
    cause: "This cluster cannot apply an important setting of a topic.",
    remedy: "Give this cluster what the setting needs, or remove the setting at the source.",
  },
  "topic-setting-overridden": {
    level: "warning",
    kind: "config",
    text: ({ subject, list }: Subject & List) =>
      `The setting ${subject} of ${list} was changed here, and differs from the source's.` +
      (subject.startsWith("retention.") ? " It takes effect at the takeover, and may then delete records." : ""),
    cause: "A copied setting of a topic was changed in this cluster.",
    remedy: "Set it to the source's value, unless the difference is intended.",
  },
  "broker-setting-weaker": {
    level: "warning",
    kind: "config",
    text: ({ subject, there, here, effect, role }: Subject & Record<"there" | "here" | "effect" | "role", string>) =>
      `The setting ${subject} is ${there} at the source, but ${here} here, so after a takeover ${effect}. Change it on this cluster's ${role}s.`,
    cause: "A setting of this cluster's nodes is more limiting or less safe than the source's.",
    remedy: "Change it on the nodes that the note names.",
  },
  "group-exists": {
    level: "warning",
    kind: "group",
    text: ({ list }: List) =>
      `The offsets of ${list} are not copied, because this cluster has its own group with the same id. To copy them, delete the group here; to keep it, add --exclude-group with moldau mirror update.`,
    cause: "This cluster has its own group with the id of a selected one.",
    remedy: "Delete the group here, or add `--exclude-group` with `moldau mirror update`.",
  },
  "group-taken-back": {
    level: "warning",
    kind: "group",
    isPending: true,
    text: ({ list }: List) =>
      `The source has taken ${list} back. The offsets are copied again when the former members in this cluster have left or timed out.`,
    cause: "A group has returned to the source, but still has members in this cluster.",
    remedy: "Stop those members, or wait until they time out.",
  },
  "group-denied": {
    level: "warning",
    kind: "permission",
    text: ({ operation, list, effect, grant }: GroupFailure & Grant & { operation: string }) =>
      `The mirror's user lacks ${operation} on ${list}, whose offsets ${effect}. ${grant}`,
    cause: "The mirror's user may not read or write the offsets of a group at the source.",
    remedy: GRANT,
  },
  "group-offsets-failing": {
    level: "warning",
    kind: "group",
    text: ({ list, effect, error }: GroupFailure & { error: string }) =>
      `The offsets of ${list} ${effect}: ${error}. The mirror tries again.`,
    cause: "The offsets of a group cannot be copied, or written back to the source.",
    remedy: "Correct the cause in the note. The mirror tries again.",
  },
  "group-settings-denied": {
    level: "warning",
    kind: "config",
    text: ({ list, grant }: List & Grant) =>
      `If the groups ${list} have settings of their own, those are not copied. ${grant}`,
    cause: "The mirror's user may not read the settings of a share group.",
    remedy: GRANT,
  },
  "group-settings-differ": {
    level: "warning",
    kind: "config",
    text: ({ list }: List) => `These groups have other settings here than at the source, and keep them: ${list}.`,
    cause: "A group that runs in this cluster has other settings than at the source.",
    remedy: "Give it the same settings in both clusters, unless the difference is intended.",
  },
  "group-settings-rejected": {
    level: "warning",
    kind: "config",
    text: ({ subject, reason }: Subject & { reason: string }) =>
      `Settings of group ${subject} are not copied. ${reason}`,
    cause: "This cluster rejects or does not have a setting of a group.",
    remedy: "Change the setting at the source, or the limit that rejects it here.",
  },
  "job-states-uncopied": {
    level: "warning",
    kind: "group",
    text: ({ list }: List) =>
      `The source shows only the start offsets of ${list}, so finished records after an unfinished one are delivered again here. Let these share groups finish their records before they move.`,
    cause: "The source shows only the start offsets of a share group, so finished records may be delivered again.",
    remedy: "Let the share group finish its records before it moves.",
  },
  "groups-overlapped": {
    level: "warning",
    kind: "group",
    affectsData: true,
    text: ({ list }: List) =>
      `These groups had members in both clusters, and may have processed records twice: ${list}. The members here were fenced. Run each group in one cluster.`,
    cause: "A group had members in both clusters, and may have processed records twice.",
    remedy: "Run each group in one cluster. The note ends after a day.",
  },
  "acls-absent-at-source": {
    level: "warning",
    kind: "acl",
    text: () =>
      "The source has no authorizer, so it has no ACLs to copy. This cluster has one: give the applications their permissions with moldau acl add.",
    cause: "This cluster has an authorizer, but the source has none.",
    remedy: "Give the applications their permissions with `moldau acl add`, and pass `--no-acls`.",
  },
  "acls-unenforced": {
    level: "problem",
    kind: "acl",
    text: ({ hasAuthorizer, topics }: { hasAuthorizer: boolean; topics?: readonly string[] }) => {
      if (topics !== undefined)
        return `This cluster has allow.everyone.if.no.acl.found=true, so every client could read these topics, which the source protects without an ACL that can be copied: ${listed(topics)}. The mirror begins none of them, and keeps the ACLs that it has copied for them. Set that key to false, add ACLs for the topics, or accept open topics with --no-acls.`;
      return hasAuthorizer
        ? "The source's ACLs cannot be read, and this cluster has allow.everyone.if.no.acl.found=true, so every client could read the mirrored topics. Let the mirror's user read the ACLs, or accept that with --no-acls."
        : "The source has an authorizer, but this cluster has none, so every client could read the mirrored topics. Set authorizer.class.name here, or accept that with --no-acls.";
    },
    cause:
      "The source has an authorizer, but this cluster cannot enforce its ACLs or opens topics without ACLs, so every client could read mirrored topics.",
    remedy:
      "Set `authorizer.class.name` here without `allow.everyone.if.no.acl.found`, or give each topic an ACL that the mirror's user can read at the source. To accept open topics, pass `--no-acls`.",
  },
  "acls-denied": {
    level: "warning",
    kind: "permission",
    text: ({ grant }: Grant) =>
      `ACLs are not copied, because the mirror's user lacks Describe on the source's cluster. ${grant}`,
    cause: "The mirror's user lacks Describe on the source's cluster, so ACLs are not copied.",
    remedy: GRANT,
  },
  "acls-unsupported": {
    level: "warning",
    kind: "acl",
    text: ({ count, list }: List & { count: number }) =>
      `The mirror skips ${countText(count, "ACL")} that this cluster does not support: ${list}.`,
    cause: "The source has ACLs that this cluster does not support.",
    remedy: "Replace them at the source by ACLs that this cluster supports.",
  },
  "acls-too-wide": {
    level: "warning",
    kind: "acl",
    text: ({ list }: List) =>
      `The source's ACLs for a prefix or for * also apply to topics of this cluster that the mirror does not copy: ${list}. Review them with moldau acl list, or pass --no-acls.`,
    cause: "Copied ACLs for a prefix or for `*` also apply to this cluster's own topics.",
    remedy: "Review them with `moldau acl list`, or pass `--no-acls`.",
  },
  "acls-differ": {
    level: "warning",
    kind: "acl",
    text: ({ list, areRevoked }: List & { areRevoked: boolean }) =>
      (areRevoked
        ? "These permissions were revoked here, but the source still grants them"
        : "These ACLs of mirrored resources exist only here, and stay in force after a takeover") +
      `: ${list}. Compare them with moldau acl list.`,
    cause: "ACLs of mirrored resources were added or removed only in this cluster.",
    remedy: "Compare them with `moldau acl list`, and make the same change in both clusters.",
  },
  "accounts-missing": {
    level: "warning",
    kind: "user",
    text: ({ list }: List) => `These SCRAM users of the source have no account here: ${list}. ${NEW_ACCOUNTS}`,
    cause: "SCRAM users of the source have no account here, and passwords cannot be copied.",
    remedy: "Create each account with `moldau user create`.",
  },
  "schemas-conflict": {
    level: "problem",
    kind: "schema",
    text: ({ subject }: Subject) =>
      `This cluster's topic ${subject} has schemas, whose ids would conflict with the source's, or belongs to another mirror. Pass --no-schemas. The source's schemas can then be registered here with their ids in IMPORT mode, where those are free.`,
    cause: "This cluster has schemas whose ids would conflict with the source's.",
    remedy: "Pass `--no-schemas`, and register the source's schemas in IMPORT mode.",
  },
  "schemas-denied": {
    level: "warning",
    kind: "schema",
    text: ({ subject, grant }: Subject & Grant) =>
      `Schemas are not copied, because the mirror's user may not read ${subject}. ${grant}`,
    cause: "The mirror's user may not read the source's schema topic.",
    remedy: GRANT,
  },
  "schemas-unused": {
    level: "warning",
    kind: "schema",
    text: ({ subject, own }: Subject & { own: string }) =>
      `The schemas are copied to ${subject}, but this cluster reads schemas from ${own}. Set the brokers' moldau.schema.topic and the registry's kafkastore.topic to ${subject}.`,
    cause: "The schemas are copied to a topic that this cluster does not read.",
    remedy: "Set the brokers' `moldau.schema.topic` and the registry's `kafkastore.topic` to that topic.",
  },
  "transactional-producers": {
    level: "warning",
    kind: "write",
    text: ({ list }: List) =>
      `The source has transactional producers: ${list}. Their records are copied, but their writes cannot be forwarded. If they write to mirrored topics, stop them before the promotion, and start them here after it.`,
    cause: "The source has transactional producers, whose writes cannot be forwarded.",
    remedy:
      "Stop them before the promotion, and start them here after it. The note ends when the source expires their transactional ids.",
  },
  "source-written": {
    level: "warning",
    kind: "write",
    text: ({ finding }: { finding: string }) =>
      `${finding} Stop the producers that still write there, and copy the records that you need.`,
    cause: "The source has records of a topic that this cluster has taken over, and that this cluster lacks.",
    remedy:
      "Stop the producers that still write there, and copy the records that you need. Deleting the mirror ends the note.",
    page: "operations/mirroring.md#late-writes",
  },
  "stopped-before-failover": {
    level: "warning",
    kind: "topic",
    affectsData: true,
    text: ({ list }: List) =>
      `The mirror had stopped copying these partitions before the failover, so they lack records or deletions of the source: ${list}. ${AFTER_FAILOVER}`,
    cause:
      "The mirror had stopped copying partitions before the failover, so they lack records or deletions of the source.",
    remedy: AFTER_FAILOVER,
  },
  "transactions-aborted": {
    level: "warning",
    kind: "topic",
    affectsData: true,
    text: ({ list }: List) =>
      `The failover has aborted transactions in ${list}, which may be committed in other partitions. ${AFTER_FAILOVER}`,
    cause: "A failover has aborted transactions that may be committed in other partitions.",
    remedy: AFTER_FAILOVER,
  },
} as const satisfies Record<string, NoteProblem>;

// Schemas keep their ids because the registry's topic is mirrored like any other. This file reports what prevents that.
import { KafkaError } from "@moldau/base";
import type { MirrorNote, MirrorOptions } from "@moldau/extensions";
import { selectsTopic } from "@moldau/mirror";
import { mirrorNote } from "@moldau/problems";
import { grantRemedy } from "../access/notes";
import type { LocalCluster } from "../local-cluster";
import type { Session, Task } from "../session";
import type { Source } from "../source/source";

export { mayReplaceSchemaTopic } from "./local-schemas";

/** The keys with which serializers encrypt fields. */
const KEY_TOPIC = "_dek_registry_keys";

export function followSchemas(session: Session): Task {
  return () => schemaNotes(session.local, session.source, session.mirror.options);
}

export async function schemaNotes(local: LocalCluster, source: Source, options: MirrorOptions): Promise<MirrorNote[]> {
  const name = options.schemaTopic;
  if (name === null || !selectsTopic(options, name)) return [];
  const info = (message: string): MirrorNote[] => [{ level: "info", kind: "schema", subject: name, message }];
  const found = await source.refresh([name, KEY_TOPIC]);
  const topic = found.find((each) => each.name === name);
  if (topic?.errorCode === KafkaError.TOPIC_AUTHORIZATION_FAILED) {
    const grant = grantRemedy(source, ["Read", "DescribeConfigs"], { type: "topic", names: [name] });
    return [mirrorNote("schemas-denied", { subject: name, grant })];
  }
  if (topic?.errorCode === KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
    return info(
      `The source has no topic ${name}, so no schemas are copied. If its registry uses another topic, name it with --schema-topic. If the registry is hosted, as in Confluent Cloud, register its schemas here with their ids in IMPORT mode.`,
    );
  }
  const own = local.context.config.string("moldau.schema.topic");
  const hasKeys = found.some((each) => each.name === KEY_TOPIC && each.errorCode === KafkaError.NONE);
  const withoutKeys = `The source's registry keeps encryption keys in ${KEY_TOPIC}, which is not copied. If schemas have encryption rules, add --topic ${KEY_TOPIC}.`;
  return [
    ...(own === name ? [] : [mirrorNote("schemas-unused", { subject: name, own })]),
    ...(hasKeys && !selectsTopic(options, KEY_TOPIC) ? info(withoutKeys) : []),
  ];
}

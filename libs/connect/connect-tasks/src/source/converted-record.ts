import type { SourceRecord } from "@moldau/connect";
import type { SerializedRecord } from "../connector/record-codec";

/** A record that the worker has made from the bytes in a topic. It bypasses the transforms and the converters. */
export class ConvertedRecord implements SourceRecord {
  readonly topic: string;
  readonly partition: number;
  readonly value = null;

  constructor(
    { topic, partition }: { topic: string; partition: number },
    readonly serialized: SerializedRecord,
  ) {
    this.topic = topic;
    this.partition = partition;
  }
}

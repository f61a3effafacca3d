/** kafka-go's reader uses Fetch up to version 10, and kafka-python 2.0 up to version 4. Neither has fetch sessions. */
const VERSION_MAX = 10;

/**
 * Whether the sender of a Fetch request may mistake a seal, the control record that marks a mirror's takeover, for a message.
 * Other consumers need that record, because Kafka Streams and Connect wait until their position is the log's end.
 */
export function omitsSeals(version: number, { sessionEpoch }: { sessionEpoch: number }): boolean {
  return version <= VERSION_MAX && sessionEpoch < 0;
}

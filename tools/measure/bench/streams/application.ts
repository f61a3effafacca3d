// The measured application. Arguments: topology, application id, bootstrap servers, state directory.
import { JoinWindows, KafkaStreams, type KStream, Serdes, StreamsBuilder } from "@moldau/streams";

const [topology, applicationId, bootstrap, stateDir] = process.argv.slice(2) as [string, string, string, string];
const text = { key: Serdes.string, value: Serdes.string };

function results(builder: StreamsBuilder): KStream<string, string> {
  const input = builder.stream(`${applicationId}-input`, text);
  switch (topology) {
    case "stateless":
      return input.filter((_key, value) => !value.startsWith("0")).mapValues((value) => value.toUpperCase());
    case "word-count":
      return input
        .flatMapValues((line) => line.split(" "))
        .groupBy((_key, word) => word, { name: "words", ...text })
        .count({ name: "counts" })
        .toStream()
        .mapValues(String);
    case "join":
      return input.join(builder.stream(`${applicationId}-other`, text), (value, other) => value + other, {
        name: "pairs",
        window: JoinWindows.of({ timeDifferenceMs: 10_000, graceMs: 60_000 }),
      });
    case "latest":
      return input
        .groupByKey()
        .reduce((_previous, value) => value, { name: "latest" })
        .toStream()
        .mapValues((value) => value.slice(0, value.indexOf(" ")));
    default:
      throw new Error(`There is no topology ${topology}.`);
  }
}

const builder = new StreamsBuilder();
results(builder).to(`${applicationId}-output`, text);
void new KafkaStreams(builder.build(), {
  applicationId,
  bootstrap: bootstrap.split(","),
  stateDir,
  processingGuarantee: "exactly_once_v2",
  commitIntervalMs: 100,
  cacheBytesMax: 10 * 1024 * 1024,
}).start();

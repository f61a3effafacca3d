// Counts the words in the topic `lines`, and writes each word's count to the topic `counts`, exactly once.
import { KafkaStreams, Serdes, StreamsBuilder } from "moldau/streams";

const builder = new StreamsBuilder();
builder
  .stream("lines", { value: Serdes.nullable(Serdes.string) })
  .flatMapValues((line) => line?.split(" ").filter((word) => word !== "") ?? [])
  .groupBy((_key, word) => word, { key: Serdes.string, value: Serdes.string })
  .count({ name: "counts" })
  .toStream()
  .mapValues((count) => String(count))
  .to("counts", { value: Serdes.string });

const streams = new KafkaStreams(builder.build(), {
  applicationId: "word-count",
  bootstrap: (process.env.BOOTSTRAP ?? "127.0.0.1:9092").split(","),
  stateDir: process.env.STATE_DIR,
  onStateChange: (state) => console.log(state),
});

for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => void streams.close());
Promise.all([streams.start(), streams.stopped]).catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});

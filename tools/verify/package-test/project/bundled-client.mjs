// Bundled, and run with and without installed packages. Writes and reads a record with each codec, or prints the remedy.
import { createConsumer, createProducer } from "moldau/client";

const bootstrap = [process.argv[2]];
const value = "tea".repeat(1000);

async function roundTrip(compression) {
  const topic = `bundled-${compression}`;
  const [producer, consumer] = [createProducer({ bootstrap, compression }), createConsumer({ bootstrap })];
  try {
    await consumer.assign([{ topic, ...(await producer.send({ topic, value })) }]);
    const [record] = await consumer.poll(30_000);
    return String(record.value) === value;
  } catch (error) {
    return /npm install [\w-]+/.exec(error.message)?.[0] ?? error.message;
  } finally {
    await Promise.all([producer.close(), consumer.close()]);
  }
}

void Promise.all(["gzip", "zstd", "snappy", "lz4"].map(roundTrip)).then((results) => console.log(results.join()));

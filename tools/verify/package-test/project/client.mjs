// An ES module: the same classes as in CommonJS.
import { createRequire } from "node:module";
import { createProducer, KafkaClientError } from "moldau/client";

const producer = createProducer({ bootstrap: [process.argv[2]], compression: "snappy" });
const { partition, offset } = await producer.send({ topic: "from-esm", key: "7", value: "paid" });
await producer.close();
const isShared = createRequire(import.meta.url)("moldau/client").KafkaClientError === KafkaClientError;
console.log(`${partition} ${offset} ${isShared}`);

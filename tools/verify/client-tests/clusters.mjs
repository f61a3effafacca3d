// Apache Kafka for the specs: one cluster that they use in turn, and further ones for a spec that needs several at a time.
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { ReferenceCluster } from "../../support/apache-kafka/reference.mjs";

/** As in the cluster that the specs get otherwise: few partitions for offsets, and no delay before a group's first rebalance. */
const defaults = {
  "offsets.topic.num.partitions": 4,
  "transaction.state.log.num.partitions": 4,
  "transaction.state.log.min.isr": 1,
  "share.coordinator.state.topic.num.partitions": 4,
  "share.coordinator.state.topic.min.isr": 1,
  "group.initial.rebalance.delay.ms": 0,
};
const sharedBrokers = 2;

export class Clusters {
  #dir;
  #say;
  /** By id; the first one is shared. */
  #all = [];
  #server = createServer((request, response) => void this.#answer(request, response));

  constructor({ dir, say }) {
    this.#dir = dir;
    this.#say = say;
  }

  /** Returns the address at which start-cluster.ts asks for clusters. */
  async open() {
    this.#server.listen(0, "127.0.0.1");
    await once(this.#server, "listening");
    return `http://127.0.0.1:${this.#server.address().port}`;
  }

  async close() {
    this.#server.close();
    this.#server.closeAllConnections();
    await Promise.all(this.#all.map(({ kafka }) => kafka.stop()));
  }

  async #answer(request, response) {
    // A connection that is kept could time out here just as a busy spec uses it again.
    response.setHeader("connection", "close");
    try {
      const body = JSON.parse((await request.toArray()).join(""));
      const answer = await this[request.url.slice(1)](body);
      response.end(JSON.stringify(answer ?? {}));
    } catch (error) {
      response.statusCode = 500;
      response.end(JSON.stringify({ error: error.message }));
    }
  }

  async start({ brokers, config }) {
    const shared = this.#all[0];
    if (!shared || shared.isTaken || brokers > sharedBrokers) {
      return this.#add(shared ? brokers : Math.max(brokers, sharedBrokers), config);
    }
    shared.isTaken = true;
    // Later specs also get the settings of earlier ones, which saves restarts.
    const { options } = shared.kafka;
    if (Object.entries(config).some(([key, value]) => String(options[key]) !== value)) {
      Object.assign(options, config);
      await this.restart({ id: 0 });
    }
    return { id: 0, bootstrap: bootstrapOf(shared.kafka) };
  }

  async #add(brokers, config) {
    const id = this.#all.length;
    const replicas = {
      "offsets.topic.replication.factor": brokers,
      "transaction.state.log.replication.factor": brokers,
      "share.coordinator.state.topic.replication.factor": brokers,
    };
    const kafka = new ReferenceCluster({
      dir: join(this.#dir, `cluster-${id}`),
      brokers,
      options: { ...defaults, ...replicas, ...config },
    });
    this.#all.push({ kafka, isTaken: true });
    await this.#timed("started", () => kafka.start());
    return { id, bootstrap: bootstrapOf(kafka) };
  }

  async restart({ id }) {
    const { kafka } = this.#all[id];
    await this.#timed("restarted", async () => {
      await kafka.stop({ keep: true });
      await kafka.start();
    });
  }

  async stop({ id }) {
    if (id === 0) this.#all[0].isTaken = false;
    else await this.#all[id].kafka.stop();
  }

  async #timed(what, work) {
    const startMs = performance.now();
    await work();
    this.#say(`Apache Kafka ${what} in ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
  }
}

const bootstrapOf = ({ ports, brokers }) => ports.slice(0, brokers).map((port) => `127.0.0.1:${port}`);

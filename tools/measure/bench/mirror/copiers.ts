// The two ways to copy a topic into a Moldau cluster of one process. The processes of each include that cluster.
import type { ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createAdmin } from "@moldau/client";
import { mirrorMakerClassPath } from "../../../support/apache-kafka/mirror-maker";
import { until } from "../../../support/cluster";
import { ConnectApi } from "../../../support/connect/connect-api";
import { PRODUCTION_FLAGS, workerProperties } from "../../../support/connect/java-worker";
import { makeTopic, type Topic } from "../generator/topics";
import { end, start } from "../systems/children";
import { Moldau } from "../systems/moldau";
import type { Place } from "../systems/system";
import { dropTopic, foldersOf } from "../workloads/topic";

export interface Job {
  readonly source: string;
  readonly topic: Topic;
  readonly codec: string;
}

export interface Copy {
  /** The name at the target. */
  readonly topic: string;
  /** Ends the copy, and deletes its topic. */
  remove(): Promise<void>;
}

let copies = 0;

export abstract class Copier extends Moldau {
  constructor(name: string, place: Place) {
    super(name, name, 1, ["--no-registry", "--no-rest", "--no-sql", "--no-connect"], place);
  }

  abstract begin(job: Job): Promise<Copy>;
}

/** `moldau mirror`, with its defaults. */
export class Mirror extends Copier {
  async begin({ source, topic }: Job): Promise<Copy> {
    const admin = createAdmin({ bootstrap: [this.bootstrap] });
    const name = `copy-${++copies}`;
    await admin.mirror({ action: "create", name, source: { bootstrap: [source] }, options: { topics: [topic.name] } });
    const remove = async () => {
      await admin.mirror({ action: "delete", name, deletesTopics: true });
      await admin.close();
      await until("the copy's files are deleted", () => foldersOf(this, topic.name).length === 0);
    };
    return { topic: topic.name, remove };
  }
}

/** MirrorMaker 2's source connector, in a Connect worker that stays up. */
export class MirrorMaker extends Copier {
  private worker: ChildProcess | undefined;
  private readonly api: ConnectApi;
  private readonly port: number;

  constructor(name: string, place: Place) {
    super(name, place);
    this.port = place.port + 9;
    this.api = new ConnectApi(`http://127.0.0.1:${this.port}`);
  }

  private async startWorker(): Promise<void> {
    const file = `${this.dir}.properties`;
    const properties = { "plugin.discovery": "service_load", "offset.flush.interval.ms": 60_000 };
    writeFileSync(file, workerProperties(this.port, { bootstrap: this.bootstrap, properties }));
    const main = "org.apache.kafka.connect.cli.ConnectDistributed";
    const args = [...PRODUCTION_FLAGS, "-cp", mirrorMakerClassPath, main, file];
    const worker = (this.worker = start("java", args, { stdio: "ignore" }));
    await until("MirrorMaker's worker is healthy", () => {
      if (worker.exitCode !== null) throw new Error(`MirrorMaker's worker exited with status ${worker.exitCode}`);
      return this.api.isHealthy();
    });
  }

  async begin({ source, topic, codec }: Job): Promise<Copy> {
    if (this.worker === undefined) await this.startWorker();
    const name = `copy-${++copies}`;
    const copy = `${name}.${topic.name}`;
    await makeTopic(this.bootstrap, { name: copy, partitions: topic.partitions, replicationFactor: 1 });
    const bytes = "org.apache.kafka.connect.converters.ByteArrayConverter";
    await this.api.put(name, {
      "connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector",
      "source.cluster.alias": name,
      "source.cluster.bootstrap.servers": source,
      "target.cluster.bootstrap.servers": this.bootstrap,
      topics: topic.name,
      "key.converter": bytes,
      "value.converter": bytes,
      "replication.factor": 1,
      "offset-syncs.topic.replication.factor": 1,
      "sync.topic.acls.enabled": false,
      // By default it would write small, uncompressed batches, and read through a socket buffer of 64 KB.
      "producer.override.compression.type": codec,
      "producer.override.batch.size": 256 * 1024,
      "producer.override.linger.ms": 100,
      "producer.override.send.buffer.bytes": -1,
      "source.consumer.receive.buffer.bytes": -1,
      "source.consumer.max.poll.records": 2000,
    });
    const remove = async () => {
      await this.api.stop(name);
      await this.api.delete(name);
      await dropTopic(this, copy);
    };
    return { topic: copy, remove };
  }

  override processes(): { name: string; pid: number }[] {
    return [...super.processes(), ...(this.worker ? [{ name: "worker", pid: this.worker.pid! }] : [])];
  }

  override async stop(): Promise<void> {
    if (this.worker) await end(this.worker, "SIGKILL");
    await super.stop();
  }
}

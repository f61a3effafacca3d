import { readFileSync } from "node:fs";
import { ApacheKafka, apacheKafkaVersion, serverJvm, whyNoApacheKafka } from "../systems/apache-kafka";
import { Moldau } from "../systems/moldau";
import type { Place, System } from "../systems/system";

export const BROKERS = [1, 2, 3];
/** As `moldau up` waits before it restarts a process. */
export const RESTART_DELAY_MS = 1_000;

/** Three brokers and three controllers. */
export interface ScaledCluster {
  system: System;
  /** Absent if the system restarts its processes itself. */
  launchBroker?: (id: number) => void;
  /** Serves the metrics and the console. */
  adminUrl?: string;
}

interface ClusterKind {
  title: string;
  whyNot?(partitions: number): string | undefined;
  create(place: Place, options: { config: readonly string[]; profiles: string | undefined }): ScaledCluster;
}

export const clusterKinds: Record<string, ClusterKind> = {
  moldau: {
    title: "Moldau",
    create(place, { config, profiles }) {
      const args = [
        "--split",
        "--advertise",
        "ports",
        "--controllers",
        "3",
        "--no-registry",
        "--no-rest",
        "--no-sql",
        "--no-connect",
      ];
      for (const setting of config) args.push("-o", setting);
      const system = new Moldau("moldau", this.title, BROKERS.length, args, place, profiles);
      return { system, adminUrl: `http://127.0.0.1:${place.adminPort}` };
    },
  },
  kafka: {
    title: `Apache Kafka ${apacheKafkaVersion}`,
    whyNot(partitions) {
      const limit = Number(/^Max open files\s+\S+\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1]);
      if (partitions >= limit) return `it keeps a file open for each replica, and a process may open ${limit}`;
      return whyNoApacheKafka();
    },
    create(place) {
      const controllerOf = (id: number) => `127.0.0.1:${place.port + 5 + id}`;
      const system = new ApacheKafka("kafka", this.title, BROKERS.length, place, serverJvm, (id, [listener]) => ({
        "process.roles": "broker,controller",
        "controller.quorum.voters": BROKERS.map((voter) => `${voter}@${controllerOf(voter)}`).join(),
        listeners: `${listener},CONTROLLER://${controllerOf(id)}`,
      }));
      return { system, launchBroker: (id) => system.launchBroker(id) };
    },
  },
};

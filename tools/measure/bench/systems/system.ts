/** A system that can be measured. Brokers listen on 127.0.0.1. */
export interface System {
  readonly name: string;
  readonly title: string;
  readonly brokers: number;
  /** Folder with the system's logs and nothing else. */
  readonly dir: string;
  /** The `host:port` of one broker or gateway, with `tls://` in front if it is encrypted; clients find the others through it. */
  readonly bootstrap: string;
  /** Set if brokers list each other before they listen; each of these must respond before the system is ready. */
  readonly addresses?: readonly string[];
  /** Its processes write a CPU profile on SIGUSR2. That signal would end those of other systems. */
  readonly isProfiled?: boolean;
  /** Preparations that do not count as part of the start, such as formatting a storage directory. */
  prepare(): Promise<void>;
  /** Starts the processes without waiting until they can serve. `failed` rejects if the system ends before `stop` is called. */
  launch(): void;
  readonly failed: Promise<never>;
  /** Running processes by name: `broker-1`. */
  processes(): { name: string; pid: number }[];
  /** Shuts down cleanly; the folders stay. */
  stop(): Promise<void>;
}

/** Ports of a system: these and the next nine of each. Moldau's internal ones are 10,000 higher. */
export interface Place {
  /** Whether clients speak TLS. */
  isEncrypted: boolean;
  dir: string;
  port: number;
  adminPort: number;
}

/** The same for all systems: no wait for further group members, and files of deleted topics are removed at once. */
export const sharedOptions: Readonly<Record<string, string | number>> = {
  "group.initial.rebalance.delay.ms": 0,
  "log.segment.delete.delay.ms": 200,
};

/** Kafka does not sync, and Moldau would, since all brokers share this machine. `npm run bench -- sync` measures that. */
export const moldauOptions: typeof sharedOptions = { ...sharedOptions, "moldau.durability": "buffer" };

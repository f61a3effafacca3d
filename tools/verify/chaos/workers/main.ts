// A client process of a chaos run: uses the cluster and records its requests and their outcomes.
import type { ClientKind, ToClient } from "../clients";
import { administrator } from "./administrator";
import { assigned, member } from "./consumers";
import { life, progress, task } from "./context";
import { onProbe, producer } from "./producer";
import { auditor, finalReader } from "./readers";
import { shareConsumer, shareWorker } from "./share-members";

const kinds: Partial<Record<ClientKind, () => Promise<void>>> = {
  producer,
  prober: producer,
  "assign-consumer": assigned,
  "group-consumer": () => member("classic"),
  "next-group-consumer": () => member("consumer"),
  "share-consumer": shareConsumer,
  "share-worker": shareWorker,
  auditor,
  administrator,
  "final-reader": finalReader,
};

process.on("message", (message: ToClient) => {
  if (message.type === "stop") life.stopping = true;
  else void onProbe(message.id, message.partitions);
});
// The run has ended.
process.on("disconnect", () => process.exit(1));
const telling = setInterval(() => process.send?.(progress), 1_000);

kinds[task.kind]!().then(
  () => {
    clearInterval(telling);
    // Exits only after the last progress message has been sent.
    process.send?.(progress, () => process.exit(0));
  },
  (error: unknown) => {
    process.stderr.write(`${task.process}: ${error instanceof Error ? error.stack : String(error)}\n`);
    process.exit(1);
  },
);

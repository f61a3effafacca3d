import { readdirSync } from "node:fs";
import { join } from "node:path";
import { KafkaError } from "@moldau/base";
import { runTranscript } from "@moldau/e2e-support";
import { ScriptedGateway } from "./testing/scripted-gateway";

const folder = join(__dirname, "../testdata");

it.each(readdirSync(folder))("%s", (file) => {
  let gateway: ScriptedGateway;

  runTranscript(join(folder, file), (command, args) => {
    const number = (name: string, otherwise: number) =>
      args.has(name) ? Number(args.get(name)!.replaceAll("_", "")) : otherwise;
    const numbers = (name: string) => args.get(name)?.split(",").map(Number);
    const connections = () => [...args.get("by")!].map((name) => gateway.connection(name));
    if (command === "gateway") {
      const memory = { limitBytes: number("cache", 64_000_000), responseBytes: number("responses", 0) || undefined };
      gateway = new ScriptedGateway({ ...memory, isLocal: args.has("local"), isEncrypted: args.has("tls") });
      return "";
    }
    const { broker } = gateway;
    switch (command) {
      // `marked`: the append comes from this gateway, and so carries its latest mark.
      case "append":
        for (const partition of numbers("to") ?? [0])
          for (let i = 0; i < number("count", 1); i++) broker.append(partition, number("bytes", 1_000));
        if (args.has("marked")) broker.fetchMark = gateway.cache.fetchMark ?? 0;
        break;
      case "compact":
        for (const offset of numbers("offsets")!) broker.logs[0]![offset] = undefined;
        break;
      // Each letter of `by` is a connection. It continues from its last response unless `at` has offsets.
      case "fetch":
        for (const connection of connections()) {
          connection.positions = numbers("at") ?? connection.positions;
          if (!args.has("unread")) for (const release of connection.unsent.splice(0)) release();
          gateway.fetch(connection, {
            minBytes: number("min", 1),
            maxBytes: number("max", 50_000_000),
            partitionMaxBytes: number("partition-max", 4_000),
            maxWaitMs: number("wait", 500),
            isolation: args.has("committed") ? "committed" : "uncommitted",
          });
        }
        break;
      case "sent":
        for (const { unsent } of connections()) for (const release of unsent.splice(0)) release();
        break;
      case "close":
        for (const { client } of connections()) gateway.step((cache) => cache.disconnected(client));
        break;
      // `overtaken`: the reply to the second call arrives before that to the first.
      case "update": {
        const [call] = broker.calls.splice(args.has("overtaken") ? 1 : 0, 1);
        const updates = args.has("leave")
          ? [...broker.subscribed.keys()].map((handle) => ({ handle }))
          : broker.updates();
        const reply = { updates, hasEnded: false, fetchMark: number("mark", broker.fetchMark) };
        gateway.step(() => call!.onReply(args.has("lost") ? undefined : reply));
        break;
      }
      case "reply": {
        const read = broker.reads.shift()!;
        const results = broker.read(read.request, number("segment-end", Infinity));
        if (args.has("error")) results[0]!.errorCode = KafkaError.CORRUPT_MESSAGE;
        if (args.has("corrupt"))
          results[0]!.records = results[0]!.records.map((batch) => Uint8Array.from(batch).fill(7, -3));
        gateway.step(() => read.onReply(results));
        break;
      }
      case "metadata":
        gateway.metadataVersion++;
        gateway.leaderEpoch = number("epoch", gateway.leaderEpoch);
        break;
      case "time":
        gateway.nowMs = number("ms", 0);
        for (const [owner, atMs] of [...gateway.timers])
          if (atMs <= gateway.nowMs && gateway.timers.delete(owner)) gateway.step(() => owner.onTimer());
        break;
      case "sweep":
        gateway.step((cache) => cache.sweep());
        break;
      case "memory":
        return `the cache uses ${gateway.cache.usedBytes} B`;
      default:
        throw new Error(`unknown command ${command}`);
    }
    return gateway.takeOutput();
  });
});

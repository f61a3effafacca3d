// A streams application with each kind of store, and its state directory.
import { join } from "node:path";
import { until } from "@moldau/e2e-support";
import type { KafkaStreams } from "@moldau/streams";
import { type Cluster, EVENT_MS, SINCE } from "../site";
import type { Subject } from "../subject";
import { offsetsOf, textOf, valuesOf } from "../topics";

const APPLICATION = "visits";
const HOUR_MS = 3_600_000;
/** Enough for a tree with branch pages in the state file. */
const FILLER_KEYS = 400;

async function start({ site, bootstrap }: Cluster): Promise<KafkaStreams & AsyncDisposable> {
  const { KafkaStreams, Serdes, SessionWindows, Stores, StreamsBuilder, TimeWindows } = site.libraries.streams();
  const text = { key: Serdes.string, value: Serdes.string };
  const builder = new StreamsBuilder();
  const visits = builder.stream("visits", text);
  const byUser = visits.groupByKey();
  byUser.count({ name: "counts" }).toStream().mapValues(String).to("visit-counts", text);
  byUser.windowedBy(TimeWindows.of({ sizeMs: HOUR_MS, graceMs: HOUR_MS })).count({ name: "hourly" });
  byUser.windowedBy(SessionWindows.of({ inactivityGapMs: 10_000, graceMs: HOUR_MS })).count({ name: "sessions" });

  // Only the state directory has the contents of the stores without a changelog.
  const trails = Stores.keyValue({ name: "trails", ...text, logging: false });
  const pages = Stores.window({ name: "pages", ...text, logging: false, windowSizeMs: 1000, retentionMs: HOUR_MS });
  const last = Stores.versioned({ name: "last", ...text, historyRetentionMs: HOUR_MS });
  visits.process(
    (context) => {
      const stores = { trails: context.getStore(trails), pages: context.getStore(pages), last: context.getStore(last) };
      return {
        process({ key, value, timestampMs }) {
          stores.trails.put(key, `${stores.trails.get(key) ?? ""}/${value}`);
          stores.pages.put(key, value, timestampMs);
          stores.last.put(key, value, timestampMs);
          if (value === "fill") {
            for (let at = 0; at < FILLER_KEYS; at++) stores.trails.put(`filler ${at}`, String(at).repeat(20));
            stores.trails.put("large", "overflow ".repeat(3000));
            stores.trails.put("long key ".repeat(300), "kept");
          }
          if (value === "prune") for (let at = 0; at < FILLER_KEYS; at += 3) stores.trails.delete(`filler ${at}`);
        },
      };
    },
    { stores: [trails, pages, last] },
  );
  const stateDir = join(site.folder, "state");
  const streams = new KafkaStreams(builder.build(), {
    applicationId: APPLICATION,
    bootstrap,
    stateDir,
    cacheBytesMax: 0,
    commitIntervalMs: 100,
  });
  await streams.start();
  return Object.assign(streams, { [Symbol.asyncDispose]: () => streams.close() });
}

function entriesOf(streams: KafkaStreams): unknown {
  const lines = (entries: Iterable<object>) =>
    Array.from(entries, (entry) => JSON.stringify(entry, Object.keys(entry).concat("startMs", "endMs").sort()));
  const trails = lines(streams.getKeyValueStore("trails").all());
  const isBulk = (line: string) => line.includes("filler") || line.length > 300;
  const last = streams.getVersionedStore("last");
  return {
    counts: lines(streams.getKeyValueStore("counts").all()),
    hourly: lines(streams.getWindowStore("hourly").all()),
    sessions: lines(streams.getSessionStore("sessions").all()),
    last: [...lines(last.all()), last.get("ada", EVENT_MS + 1500)],
    pages: lines(streams.getWindowStore("pages").all()),
    trails: trails.filter((line) => !isBulk(line)),
    "further trails": { count: trails.filter(isBulk).length, text: textOf(Buffer.from(trails.filter(isBulk).join())) },
  };
}

async function visit(cluster: Cluster, ...visits: [user: string, page: string, second: number][]): Promise<void> {
  let end = 0;
  for (const [key, value, second] of visits)
    end =
      1 + (await cluster.producer.send({ topic: "visits", key, value, timestampMs: EVENT_MS + 1000 * second })).offset;
  await until("the application has committed its input", async () =>
    (await offsetsOf(cluster.admin, APPLICATION)).some((line) => line.startsWith(`visits-0 ${end}`)),
  );
}

export const streams: Subject = {
  since: SINCE.services,

  async write(cluster) {
    for (const name of ["visits", "visit-counts"]) await cluster.admin.createTopic({ name, partitions: 1 });
    await using _running = await start(cluster);
    await visit(cluster, ["ada", "home", 1], ["ada", "fill", 2], ["bob", "home", 3]);
    await visit(cluster, ["ada", "prune", 60]);
  },

  async read(cluster, check) {
    await using running = await start(cluster);
    await check("Streams stores", () => entriesOf(running));
  },

  async resume(cluster, check) {
    await using running = await start(cluster);
    await visit(cluster, ["ada", "cart", 65]);
    await check("Streams stores after further input", () => entriesOf(running));
    await check("Streams output after further input", () => valuesOf(cluster.admin, "visit-counts"));
  },
};

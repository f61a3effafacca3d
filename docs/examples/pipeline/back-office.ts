// The programs that need the shop's database and the files in resources/. Each runs until the signal is aborted.
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { createConsumer, createProducer, createWorker, json, typed } from "moldau/client";
import { createRegistryClient, schemaSerde } from "moldau/serdes";
import { KafkaStreams, Serdes, SessionWindows, StreamsBuilder } from "moldau/streams";
import type { Platform } from "./platform";

interface Order {
  id: number;
  paid: boolean;
  changed_at: string;
}

interface Session {
  visitor: string;
  startMs: number;
  endMs: number;
  clicks: number;
}

interface Reminder {
  order: number;
}

// These times are short, so that you need not wait for the results.
const ACTIVITY = SessionWindows.of({ inactivityGapMs: 120_000, graceMs: 30_000 });
const REMINDER_DELAY_MS = 2_000;

/** A streams application that finds the sessions of visitors, and the orders that are left unpaid. */
export async function analytics({ client, registry }: Platform, signal: AbortSignal): Promise<void> {
  const builder = new StreamsBuilder();
  builder
    .stream("clicks", { key: Serdes.string, value: json<{ atMs: number }>(), timestamp: ({ value }) => value.atMs })
    .groupByKey()
    .windowedBy(ACTIVITY, { emit: "onWindowClose" })
    .count({ name: "sessions" })
    .toStream()
    .map(({ key, window: { startMs, endMs } }, clicks) => [key, { visitor: key, startMs, endMs, clicks: clicks! }])
    .to("sessions", { key: Serdes.string, value: json<Session>() });

  builder
    .stream("shop.public.orders", {
      value: schemaSerde<Order | null>(createRegistryClient(registry)),
      // The tombstone of a deleted order has no time of its own.
      timestamp: ({ value }) => (value ? Date.parse(value.changed_at) : 0),
    })
    .flatMap((_key, order) => (order ? [[order.id, order.paid] as const] : []))
    .groupByKey({ key: Serdes.int, value: Serdes.boolean })
    .windowedBy(ACTIVITY, { emit: "onWindowClose" })
    // Change capture can repeat an event, which does not change this result.
    .reduce((wasPaid, isPaid) => wasPaid || isPaid, { name: "paid" })
    .toStream()
    .filter((_order, isPaid) => isPaid === false)
    .process<number, Reminder>((context) => ({
      process({ key: { key: order } }) {
        // A delay counts from the job's timestamp.
        const headers = [{ name: "moldau.delay.ms", value: Buffer.from(`${REMINDER_DELAY_MS}`) }];
        context.forward({ key: order, value: { order }, timestampMs: Date.now(), headers });
      },
    }))
    .to("reminders", { key: Serdes.int, value: json<Reminder>() });

  const streams = new KafkaStreams(builder.build(), {
    ...client,
    applicationId: "analytics",
  });
  signal.addEventListener("abort", () => void streams.close());
  await Promise.all([streams.start(), streams.stopped]);
}

/** A job worker that writes a letter for each reminder. */
export async function clerk({ client }: Platform, signal: AbortSignal): Promise<void> {
  const options = { ...client, clientId: "clerk" };
  const producer = createProducer(options);
  const queue = { groupId: "reminders", topics: ["reminders"], value: json<Reminder>() };
  try {
    await createWorker({ ...options, ...queue, concurrency: 10, signal }).run(({ value, timestampMs }) =>
      producer.send({ topic: "letters", value: JSON.stringify({ ...value, waitedMs: Date.now() - timestampMs }) }),
    );
  } finally {
    await producer.close();
  }
}

/** A consumer that prints the sessions. */
export async function dashboard({ client }: Platform, signal: AbortSignal): Promise<void> {
  const consumer = createConsumer({ ...client, groupId: "dashboard" });
  const print = typed({ value: json<Session>() }, ({ value }) => console.log(`session ${JSON.stringify(value)}`));
  try {
    await consumer.subscribe(["sessions"]);
    await consumer.each(print, { signal });
  } finally {
    await consumer.close();
  }
}

/** A web server that prints the requests of the connector `mail`. */
export async function mailbox(_platform: Platform, signal: AbortSignal): Promise<void> {
  const port = Number(process.env.SHOP_MAIL_PORT);
  if (!port) throw new Error("set SHOP_MAIL_PORT to the same port as for the Connect worker");
  const server = createServer((request, response) => {
    text(request).then(
      (body) => {
        if (request.method === "POST") console.log(`${request.url} ${body}`);
        response.end();
      },
      () => response.destroy(),
    );
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  console.log("the mailbox is open");
  if (!signal.aborted) await once(signal, "abort");
  server.close();
}

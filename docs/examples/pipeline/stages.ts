// The programs of the pipeline. Each runs until the signal is aborted.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { createProducer, createWorker, isTracingEnabled, json } from "moldau/client";
import { KafkaStreams, StreamsBuilder } from "moldau/streams";
import type { Platform } from "./platform";

interface Payment {
  order: number;
  customer: string;
  cents: number;
}

const CUSTOMERS = ["ada", "grace", "edsger", "barbara"];
const TAX_RATE = 0.2;

/** Posts about five orders a second to the REST proxy, and starts a trace for every tenth. */
export async function shop({ call }: Platform, signal: AbortSignal): Promise<void> {
  const { data } = await call<{ data: { cluster_id: string }[] }>("rest", "GET /v3/clusters");
  const route = `POST /v3/clusters/${data[0]!.cluster_id}/topics/orders/records`;
  const hex = (bytes: number) => randomBytes(bytes).toString("hex");
  for (let id = 0; !signal.aborted; id++) {
    const value = { data: { id, customer: CUSTOMERS[id % CUSTOMERS.length], cents: 250 * ((id + 1) % 8) } };
    const traceparent = `00-${hex(16)}-${hex(8)}-${id % 10 === 0 ? "01" : "00"}`;
    // This route reports a failed record in the body of its response.
    const { message } = await call<Partial<Error>>("rest", route, { value }, { traceparent }).catch(
      (error: Error) => error,
    );
    if (message) console.error(`order ${id} has failed: ${message}`);
    await delay(message ? 1_000 : 200);
  }
}

/** A streams application that turns each billable order into a job. */
export async function billing({ client }: Platform, signal: AbortSignal): Promise<void> {
  const builder = new StreamsBuilder();
  builder
    .stream("billable", { value: json<{ ID: number; CUSTOMER: string; CENTS: number }>() })
    .mapValues(({ ID, CUSTOMER, CENTS }) => ({
      order: ID,
      customer: CUSTOMER,
      cents: Math.round(CENTS * (1 + TAX_RATE)),
    }))
    .to("payments", { value: json<Payment>() });
  const streams = new KafkaStreams(builder.build(), { ...client, applicationId: "billing" });
  signal.addEventListener("abort", () => void streams.close());
  await Promise.all([streams.start(), streams.stopped]);
}

/** A job worker. Every twentieth payment needs a second attempt, and one in a hundred becomes a dead letter. */
export async function cashier({ client }: Platform, signal: AbortSignal): Promise<void> {
  const options = { ...client, clientId: "cashier" };
  const producer = createProducer(options);
  const worker = createWorker({
    ...options,
    groupId: "payments",
    topics: ["payments"],
    concurrency: 10,
    value: json<Payment>(),
    signal,
    onFailure: ({ deliveryCount }, error) => console.log(`attempt ${deliveryCount}: ${(error as Error).message}`),
  });
  try {
    await worker.run(async ({ value, headers, deliveryCount }) => {
      if (value.order % 100 === 30) throw new Error(`the card of order ${value.order} is declined`);
      if (value.order % 20 === 0 && deliveryCount === 1)
        throw new Error(`the bank is too busy for order ${value.order}`);
      // With OpenTelemetry, the producer continues the job's trace itself.
      await producer.send({
        topic: "receipts",
        value: JSON.stringify(value),
        headers: isTracingEnabled() ? [] : headers,
      });
    });
  } finally {
    await producer.close();
  }
}

/** A web server, and the HTTP sink that sends it the receipts. It prints those that belong to a sampled trace. */
export async function mailer({ call }: Platform, signal: AbortSignal): Promise<void> {
  const server = createServer((request, response) => {
    const [, traceId, , flags] = String(request.headers.traceparent).split("-");
    text(request).then(
      (receipt) => {
        if (flags === "01") console.log(`receipt ${receipt}: moldau trace --id ${traceId}`);
        response.end();
      },
      () => response.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  await call("connect", "PUT /connectors/mailer/config", {
    "connector.class": "HttpSinkConnector",
    topics: "receipts",
    "http.api.url": `http://127.0.0.1:${(server.address() as AddressInfo).port}/receipts`,
    "key.converter": "StringConverter",
    "value.converter": "StringConverter",
  });
  if (!signal.aborted) await once(signal, "abort");
  server.close();
}

// A job queue. Run several copies to share the jobs. SIGTERM or Ctrl-C stops a copy when its running jobs are done.
import { createAdmin, createProducer, createWorker, json, RejectedJobError, terminationSignal } from "moldau/client";

interface Email {
  to: string;
}

const bootstrap = (process.env.KAFKA ?? "127.0.0.1:9092").split(",");

async function main(): Promise<void> {
  const admin = createAdmin({ bootstrap });
  const queue = await admin.createQueue({ name: "emails" });
  await admin.close();

  const producer = createProducer({ bootstrap });
  for (const to of ["ada@example.com", "nobody"])
    await producer.send({ topic: "emails", value: JSON.stringify({ to }) });
  await producer.close();

  const worker = createWorker({
    bootstrap,
    ...queue,
    concurrency: 10,
    value: json<Email>(),
    signal: terminationSignal(),
    onFailure: ({ offset }, error) => console.log(`job ${offset}: ${String(error)}`),
  });
  await worker.run(async ({ value, deliveryCount }) => {
    if (!value.to.includes("@")) throw new RejectedJobError(`${value.to} is not an address`);
    if (deliveryCount === 1) throw new Error("the mail server is busy");
    console.log(`sent to ${value.to} in attempt ${deliveryCount}`);
  });
}

void main();

import { createProducer } from "@moldau/client";
import { ConfigError, type Report, type ReportTopic } from "@moldau/connect";
import { type Connector, readsTopic } from "../connector/connector";
import { ensureTopic } from "../connector/topics";

/** A report that cannot be written fails the task, so its record is not committed. */
export async function openReportTopic({ admin, clients, common, scope }: Connector, topic: ReportTopic) {
  if (readsTopic(common, topic.name)) {
    throw new ConfigError(`The connector would read its own reports from ${topic.name}. Choose another name.`);
  }
  await ensureTopic(admin, topic);
  const producer = scope.own(createProducer({ ...clients.producer, lingerMs: 0 }));
  return async (reports: readonly Report[]): Promise<void> => {
    const records = reports.map(({ key, value, headers }) => ({
      topic: topic.name,
      key,
      value,
      headers: Object.entries(headers).map(([name, text]) => ({ name, value: Buffer.from(text) })),
    }));
    await producer.sendAll(records).catch((cause: Error) => {
      throw new Error(`A report could not be written to ${topic.name}: ${cause.message}`, { cause });
    });
  };
}

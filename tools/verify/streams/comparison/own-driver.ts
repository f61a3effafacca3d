import { TopologyTestDriver } from "@moldau/streams";
import { buildTopology } from "../scenario/build-topology";
import {
  APPLICATION_ID,
  type Result,
  type ResultRecord,
  type Scenario,
  START_WALL_CLOCK_MS,
} from "../scenario/scenario";
import { TEXT } from "../scenario/step-options";

export const latin1 = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString("latin1");

/** Runs a scenario in Moldau's TopologyTestDriver, like java/Driver.java. */
export function runScenario(scenario: Scenario): Result {
  const topics: Record<string, ResultRecord[]> = {};
  let description = "";
  let index = -1;
  try {
    const topology = buildTopology(scenario);
    description = topology.describe();
    const driver = new TopologyTestDriver(topology, {
      applicationId: APPLICATION_ID,
      wallClockMs: START_WALL_CLOCK_MS,
      retractsAsJava: true,
    });
    for (const event of scenario.events) {
      index++;
      const headers = "topic" in event && event.header ? [{ name: "h", value: Buffer.from(event.header) }] : [];
      if ("topic" in event) driver.createInputTopic(event.topic, TEXT).pipeRecord({ ...event, headers });
      else driver.advanceWallClockTime(event.advanceWallClockMs);
      for (const topic of driver.producedTopicNames()) {
        for (const record of driver.createOutputTopic(topic).readRecordsToList()) {
          const text = record.headers
            .filter(({ name }) => name !== "__foreignKey" || !topic.endsWith("-subscription-response-topic"))
            .map(({ name, value }) => `${name}=${latin1(value)}`)
            .join();
          (topics[topic] ??= []).push([index, record.timestampMs, latin1(record.key), latin1(record.value), text]);
        }
      }
    }
    driver.close();
    return { description, topics };
  } catch (error) {
    return { description, topics, error: { event: index, message: String(error) } };
  }
}

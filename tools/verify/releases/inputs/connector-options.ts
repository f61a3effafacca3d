// Settings from a release's tables of connector keys.
import type { ConfigDefinition } from "@moldau/connect";
import { loadTools } from "../load";
import type { Tree } from "../releases";

/** The test's databases have no TLS and no standby, and a slot that is dropped loses changes at a time that no seed fixes. */
const ABOUT_THE_SERVER = /ssl|^slot\./;

export interface Setting {
  readonly connector: "source" | "sink";
  readonly key: string;
  readonly value: string;
}

/** Each value of each key that lists its values, with the values of a key next to each other, so that they are dealt to different copies. */
export function settingsOf(release: Tree): Setting[] {
  type Subject = Record<"postgresConnector" | "debeziumSink", { config: ConfigDefinition }>;
  const { postgresConnector, debeziumSink } = loadTools<Subject>(release, ["connect/model/subject"]);
  const of = (connector: Setting["connector"], config: ConfigDefinition) =>
    Object.entries(config).flatMap(([key, { type, values }]) =>
      (type === "boolean" ? ["true", "false"] : (values ?? [])).map((value) => ({ connector, key, value })),
    );
  const all = [...of("source", postgresConnector.config), ...of("sink", debeziumSink.config)];
  return all.filter(({ key }) => !ABOUT_THE_SERVER.test(key));
}

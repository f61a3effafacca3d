import type { ConfigDefinition } from "../config/definition";
import type { ConnectRecord } from "../data/record";
import type { Transform } from "../plugins/transform";
import { type HarnessOptions, testContext } from "./test-context";

/** Configures a transform. The default topic of a record is `test`. */
export function testTransform<D extends ConfigDefinition>(
  transform: Transform<D>,
  config?: HarnessOptions["config"],
  onLog?: HarnessOptions["onLog"],
): (record: Partial<ConnectRecord>) => ConnectRecord | null {
  const context = testContext(transform, { config, onLog }, new AbortController().signal);
  const apply = transform.create(context.config, context.properties, context.log);
  return (record) => apply({ topic: "test", value: null, ...record });
}

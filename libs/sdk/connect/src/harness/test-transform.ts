import type { ConfigDefinition } from "../config/definition";
import { requireConfig } from "../config/parse-config";
import type { ConnectRecord } from "../data/record";
import type { Transform } from "../plugins/transform";
import { type HarnessOptions, propertiesOf } from "./test-context";

/** Configures a transform. The default topic of a record is `test`. */
export function testTransform<D extends ConfigDefinition>(
  transform: Transform<D>,
  config?: HarnessOptions["config"],
): (record: Partial<ConnectRecord>) => ConnectRecord | null {
  const properties = propertiesOf(config);
  const apply = transform.create(requireConfig(transform, properties), properties);
  return (record) => apply({ topic: "test", value: null, ...record });
}

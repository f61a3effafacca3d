import { debeziumSink, jdbcSink } from "./sink/connectors";
import { jdbcSource } from "./source/connector";
import { viewCopySink } from "./view-copy/connector";

export { debeziumSink, jdbcSink, jdbcSource };
export const plugins = [jdbcSource, jdbcSink, debeziumSink, viewCopySink];

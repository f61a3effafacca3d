import { debeziumSink, jdbcSink } from "./sink/connectors";
import { jdbcSource } from "./source/connector";

export { debeziumSink, jdbcSink, jdbcSource };
export const plugins = [jdbcSource, jdbcSink, debeziumSink];

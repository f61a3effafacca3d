import type { Row, Value } from "@moldau/rows";
import { bytesOfValue, identityOf, planAccess, type Query } from "@moldau/sql";
import { contextOf, failureHandler, planSelect } from "@moldau/sql-engine";
import type { QueryRequest, Services } from "../prepared-query";
import { MemoryTask } from "../push/memory-task";
import type { Producer } from "./row-scan";

/** Runs a windowed aggregate up to the end of a stream, and returns the last result of each key and window. */
export function windowedAggregate(query: Query, { session, sources }: QueryRequest, services: Services): Producer {
  const { host, reader } = services;
  const source = sources[0]!;
  const plan = planSelect(query, [source], { ...session, ports: { ...session.ports, registry: host.registry } });
  const access = planAccess(query, source, contextOf(session));
  return {
    columns: plan.columns,
    sortKeys: plan.sortKeys,
    async produce(run, visit) {
      const results = new Map<Value, Row>();
      let bytes = 0;
      const topology = plan.topology(({ row, isTombstone, key, window }) => {
        const identity = identityOf([key, window!.startMs, window!.endMs]);
        const before = results.get(identity);
        bytes += (isTombstone ? 0 : bytesOfValue([identity, row])) - (before ? bytesOfValue([identity, before]) : 0);
        if (isTombstone) results.delete(identity);
        else results.set(identity, row);
      });
      // The task would treat an error inside its last step as a bad record, so the results are charged with its state.
      const charge = (stateBytes: number): void => {
        const total = stateBytes + bytes;
        bytes = 0;
        run.memory.charge(total);
      };
      const onFailure = failureHandler((entry) => session.log?.(entry), session.properties);
      const task = await MemoryTask.start(topology, { charge }, onFailure);
      try {
        const spans = await reader.spansOf(source.topic, { start: "earliest", ...access });
        await reader.scan(spans, run, (record) => task.process(record, run));
      } finally {
        task.close();
      }
      await run.forEach(results.values(), visit);
    },
  };
}

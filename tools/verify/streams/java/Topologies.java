import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/** Builds the topology of a scenario, like scenario/build-topology.ts. */
final class Topologies {
    private final Map<Integer, KStream<String, String>> streams = new HashMap<>();
    private final Map<Integer, KTable<String, String>> tables = new HashMap<>();
    private final Map<Integer, GlobalKTable<String, String>> globalTables = new HashMap<>();
    private final StreamsBuilder builder;
    private final boolean inMemory;

    private Topologies(StreamsBuilder builder, boolean inMemory) {
        this.builder = builder;
        this.inMemory = inMemory;
    }

    /** Also adds the scenario's settings to the configuration. */
    static Topology build(JsonNode scenario, Properties config) {
        boolean inMemory = scenario.get("storage").asText().equals("memory");
        if (inMemory) config.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        // Otherwise final results and the results of outer joins depend on the wall clock.
        config.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
        config.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
        var topologies = new Topologies(new StreamsBuilder(new TopologyConfig(new StreamsConfig(config))), inMemory);
        for (JsonNode step : scenario.get("steps")) topologies.add(new Step(step));
        return topologies.builder.build();
    }

    private void add(Step step) {
        int id = step.id();
        if (step.text("op").equals("globalTable")) {
            globalTables.put(id, builder.globalTable("in-" + id, Materialized.as(step.storeName())));
            return;
        }
        KTable<String, String> table = tableOf(step);
        if (table != null) tables.put(id, table);
        else streams.put(id, streamOf(step));
        (table != null ? table.toStream() : streams.get(id)).to("out-" + id);
    }

    private KStream<String, String> streamOf(Step step) {
        int id = step.id();
        Named named = step.named();
        if (step.text("op").equals("stream")) return builder.stream("in-" + id, Consumed.as(step.optionalName()));
        KStream<String, String> input = streams.get(step.input(0));
        ValueJoinerWithKey<String, String, String, String> joiner = (k, a, b) -> Functions.combineOrNull(id, a, "&", b);
        return switch (step.text("op")) {
            case "filter" -> input.filter((k, v) -> Functions.test(id, k, v), named);
            case "filterNot" -> input.filterNot((k, v) -> !Functions.test(id, k, v), named);
            case "map" -> input.map((k, v) -> KeyValue.pair(Functions.key(id, k, v), Functions.combineOrNull(id, k, ":", v)), named);
            case "selectKey" -> input.selectKey((k, v) -> Functions.key(id, k, v), named);
            case "mapValues" -> input.mapValues((k, v) -> Functions.combineOrNull(id, k, ":", v), named);
            case "flatMap" -> input.flatMap(
                (k, v) -> Functions.values(id, k, v).stream().map(each -> KeyValue.pair(Functions.key(id, k, each), each)).toList(), named);
            case "flatMapValues" -> input.flatMapValues((k, v) -> Functions.values(id, k, v), named);
            case "peek" -> input.peek((k, v) -> {}, named);
            case "split" -> {
                var branches = input.split(Named.as(step.name()))
                    .branch((k, v) -> Functions.test(id, k, v), Branched.as("a"))
                    .defaultBranch(Branched.as("rest"));
                branches.get(step.name() + "rest").to("rest-" + id);
                yield branches.get(step.name() + "a");
            }
            case "repartition" -> input.repartition(Repartitioned.as(step.name()));
            case "merge" -> input.merge(streams.get(step.input(1)), named);
            case "toStream" -> tables.get(step.input(0)).toStream(named);
            case "process" -> step.is("named")
                ? input.process(new Processors(step, inMemory), named)
                : input.process(new Processors(step, inMemory));
            case "processValues" -> step.is("named")
                ? input.processValues(Processors.ofValues(id), named)
                : input.processValues(Processors.ofValues(id));
            case "aggregate" -> Aggregations.windowed(step, groups(step));
            case "streamJoin" -> {
                var other = streams.get(step.input(1));
                var windows = JoinWindows.ofTimeDifferenceAndGrace(step.duration("beforeMs"), step.duration("graceMs"))
                    .after(step.duration("afterMs"));
                var joined = StreamJoined.<String, String, String>as(step.name()).withName(step.name());
                yield switch (step.text("type")) {
                    case "inner" -> input.join(other, joiner, windows, joined);
                    case "left" -> input.leftJoin(other, joiner, windows, joined);
                    default -> input.outerJoin(other, joiner, windows, joined);
                };
            }
            case "streamTableJoin" -> {
                var table = tables.get(step.input(1));
                var joined = Joined.<String, String, String>as(step.name());
                if (step.has("graceMs")) joined = joined.withGracePeriod(step.duration("graceMs"));
                yield step.text("type").equals("inner") ? input.join(table, joiner, joined) : input.leftJoin(table, joiner, joined);
            }
            case "globalJoin" -> {
                var table = globalTables.get(step.input(1));
                KeyValueMapper<String, String, String> key = (k, v) -> Functions.key(id, k, v);
                yield step.text("type").equals("inner") ? input.join(table, key, joiner, named) : input.leftJoin(table, key, joiner, named);
            }
            default -> throw new IllegalArgumentException(step.text("op"));
        };
    }

    /** Null if the step yields a stream. */
    private KTable<String, String> tableOf(Step step) {
        int id = step.id();
        Named named = step.named();
        String op = step.text("op");
        if (op.equals("stream")) return null;
        if (op.equals("table")) return builder.table("in-" + id, Consumed.as(step.optionalName()), step.tableStore(Step.TEXT));
        KTable<String, String> input = tables.get(step.input(0));
        var store = step.has("store") ? step.tableStore(Step.TEXT) : null;
        Predicate<String, String> test = (k, v) -> Functions.test(id, k, v);
        ValueJoiner<String, String, String> joiner = (a, b) -> Functions.combineOrNull(id, a, "&", b);
        return switch (op) {
            case "toTable" -> streams.get(step.input(0)).toTable(Named.as(step.name()), store);
            case "aggregate" -> step.has("windows") ? null : Aggregations.plain(step, groups(step));
            case "tableAggregate" -> Aggregations.ofTable(step, input);
            case "suppress" -> input.suppress(step.<String>suppressed());
            case "tableFilter" -> store == null ? input.filter(test, named) : input.filter(test, named, store);
            case "tableFilterNot" -> {
                Predicate<String, String> opposite = (k, v) -> !test.test(k, v);
                yield store == null ? input.filterNot(opposite, named) : input.filterNot(opposite, named, store);
            }
            case "tableMapValues" -> {
                ValueMapperWithKey<String, String, String> mapper = (k, v) -> Functions.combineOrNull(id, k, ":", v);
                yield store == null ? input.mapValues(mapper, named) : input.mapValues(mapper, named, store);
            }
            case "tableJoin" -> {
                var other = tables.get(step.input(1));
                yield switch (step.text("type")) {
                    case "inner" -> store == null ? input.join(other, joiner, named) : input.join(other, joiner, named, store);
                    case "left" -> store == null ? input.leftJoin(other, joiner, named) : input.leftJoin(other, joiner, named, store);
                    default -> store == null ? input.outerJoin(other, joiner, named) : input.outerJoin(other, joiner, named, store);
                };
            }
            case "foreignKeyJoin" -> {
                var other = tables.get(step.input(1));
                BiFunction<String, String, String> key = (k, v) -> Functions.key(id, k, v);
                TableJoined<String, String> joined = TableJoined.as(step.name());
                if (step.text("type").equals("inner")) {
                    yield store == null ? input.join(other, key, joiner, joined) : input.join(other, key, joiner, joined, store);
                }
                yield store == null ? input.leftJoin(other, key, joiner, joined) : input.leftJoin(other, key, joiner, joined, store);
            }
            default -> null;
        };
    }

    private List<KGroupedStream<String, String>> groups(Step step) {
        int count = step.json().get("inputs").size();
        return IntStream.range(0, count).mapToObj(index -> {
            var input = streams.get(step.input(index));
            // The repartition topic of an unnamed group has the store's name, which the groups of a cogroup cannot share.
            var grouped = Grouped.with(step.is("named") || count > 1 ? "group" + step.id() + "-" + index : null, Step.TEXT, Step.TEXT);
            return step.is("regroup") ? input.groupBy((k, v) -> Functions.key(step.id(), k, v), grouped) : input.groupByKey(grouped);
        }).toList();
    }
}

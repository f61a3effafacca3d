import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.*;

/** The aggregations of a scenario, like scenario/aggregations.ts. */
final class Aggregations {
    private static final Initializer<String> INITIAL = () -> "0";

    static KTable<String, String> plain(Step step, List<KGroupedStream<String, String>> groups) {
        var group = groups.get(0);
        return switch (step.text("kind")) {
            case "count" -> asText(group.count(step.named(), step.tableStore(Serdes.Long())));
            case "reduce" -> group.reduce(reducer(step, "+"), step.named(), step.tableStore(Step.TEXT));
            case "aggregate" -> group.aggregate(INITIAL, aggregator(step, "+"), step.named(), step.tableStore(Step.TEXT));
            default -> cogroup(step, groups).aggregate(INITIAL, step.named(), step.tableStore(Step.TEXT));
        };
    }

    static KTable<String, String> ofTable(Step step, KTable<String, String> table) {
        KGroupedTable<String, String> group = table.groupBy(
            (k, v) -> KeyValue.pair(Functions.key(step.id(), k, v), v),
            Grouped.with(step.is("named") ? "group" + step.id() : null, Step.TEXT, Step.TEXT));
        return switch (step.text("kind")) {
            case "count" -> asText(group.count(step.named(), step.tableStore(Serdes.Long())));
            case "reduce" -> group.reduce(reducer(step, "+"), reducer(step, "-"), step.named(), step.tableStore(Step.TEXT));
            default -> group.aggregate(INITIAL, aggregator(step, "+"), aggregator(step, "-"), step.named(), step.tableStore(Step.TEXT));
        };
    }

    static KStream<String, String> windowed(Step step, List<KGroupedStream<String, String>> groups) {
        JsonNode windows = step.json().get("windows");
        Duration size = Step.duration(windows, "sizeMs");
        Duration grace = Step.duration(windows, "graceMs");
        String type = windows.get("type").asText();
        KTable<Windowed<String>, ?> table;
        if (type.equals("session")) {
            table = sessions(step, groups, SessionWindows.ofInactivityGapAndGrace(size, grace));
        } else if (type.equals("sliding")) {
            var sliding = SlidingWindows.ofTimeDifferenceAndGrace(size, grace);
            table = isCogroup(step) ? timed(step, cogroup(step, groups).windowedBy(sliding)) : timed(step, groups.get(0).windowedBy(sliding));
        } else {
            var fixed = TimeWindows.ofSizeAndGrace(size, grace).advanceBy(Step.duration(windows, "advanceMs"));
            table = isCogroup(step) ? timed(step, cogroup(step, groups).windowedBy(fixed)) : timed(step, groups.get(0).windowedBy(fixed));
        }
        if (step.has("suppress")) table = table.suppress(step.<Windowed<String>>suppressed());
        Serde<Windowed<String>> keySerde = type.equals("session")
            ? WindowedSerdes.sessionWindowedSerdeFrom(String.class)
            : WindowedSerdes.timeWindowedSerdeFrom(String.class, size.toMillis());
        KStream<Windowed<String>, String> stream = table.toStream().mapValues(v -> v == null ? null : v.toString());
        stream.to("windows-" + step.id(), Produced.with(keySerde, Step.TEXT));
        return stream.map((k, v) -> KeyValue.pair(k.key(), v == null ? null : Functions.combine(v, "@", "" + k.window().end() % 100_000)));
    }

    private static KTable<Windowed<String>, ?> timed(Step step, TimeWindowedCogroupedKStream<String, String> windowed) {
        return windowed.aggregate(INITIAL, step.named(), step.store(Step.TEXT));
    }

    private static KTable<Windowed<String>, ?> timed(Step step, TimeWindowedKStream<String, String> windowed) {
        if (step.is("emitFinal")) windowed = windowed.emitStrategy(EmitStrategy.onWindowClose());
        return switch (step.text("kind")) {
            case "count" -> windowed.count(step.named(), step.store(Serdes.Long()));
            case "reduce" -> windowed.reduce(reducer(step, "+"), step.named(), step.store(Step.TEXT));
            default -> windowed.aggregate(INITIAL, aggregator(step, "+"), step.named(), step.store(Step.TEXT));
        };
    }

    private static KTable<Windowed<String>, ?> sessions(Step step, List<KGroupedStream<String, String>> groups, SessionWindows windows) {
        Merger<String, String> merger = (k, a, b) -> Functions.combine(a, "~", b);
        if (isCogroup(step)) return cogroup(step, groups).windowedBy(windows).aggregate(INITIAL, merger, step.named(), step.store(Step.TEXT));
        var windowed = groups.get(0).windowedBy(windows);
        if (step.is("emitFinal")) windowed = windowed.emitStrategy(EmitStrategy.onWindowClose());
        return switch (step.text("kind")) {
            case "count" -> windowed.count(step.named(), step.store(Serdes.Long()));
            case "reduce" -> windowed.reduce(reducer(step, "+"), step.named(), step.store(Step.TEXT));
            default -> windowed.aggregate(INITIAL, aggregator(step, "+"), merger, step.named(), step.store(Step.TEXT));
        };
    }

    private static boolean isCogroup(Step step) {
        return step.text("kind").equals("cogroup");
    }

    private static CogroupedKStream<String, String> cogroup(Step step, List<KGroupedStream<String, String>> groups) {
        CogroupedKStream<String, String> cogroup = groups.get(0).cogroup(aggregator(step, "+"));
        for (var group : groups.subList(1, groups.size())) cogroup = cogroup.cogroup(group, aggregator(step, "*"));
        return cogroup;
    }

    private static Reducer<String> reducer(Step step, String operator) {
        return (aggregate, value) -> Functions.combineOrNull(step.id(), aggregate, operator, value);
    }

    private static Aggregator<String, String, String> aggregator(Step step, String operator) {
        return (key, value, aggregate) -> reducer(step, operator).apply(aggregate, value);
    }

    private static KTable<String, String> asText(KTable<String, Long> counts) {
        return counts.mapValues(count -> count.toString());
    }
}

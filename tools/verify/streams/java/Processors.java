import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.*;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.*;

/** The processors of a scenario, like scenario/processors.ts. */
final class Processors implements ProcessorSupplier<String, String, String, String> {
    private final Step step;
    private final String type;
    private final StoreBuilder<?> builder;

    Processors(Step step, boolean inMemory) {
        this.step = step;
        type = step.text("storeType");
        JsonNode store = step.json().get("store");
        String name = step.storeName();
        Duration retention = Step.duration(store, "retentionMs");
        Duration size = step.duration("sizeMs");
        boolean duplicates = type.equals("duplicates");
        builder = switch (type) {
            case "keyValue" -> Stores.keyValueStoreBuilder(
                inMemory ? Stores.inMemoryKeyValueStore(name) : Stores.persistentKeyValueStore(name), Step.TEXT, Step.TEXT);
            case "session" -> Stores.sessionStoreBuilder(
                inMemory ? Stores.inMemorySessionStore(name, retention) : Stores.persistentSessionStore(name, retention), Step.TEXT, Step.TEXT);
            case "versioned" -> Stores.versionedKeyValueStoreBuilder(
                Stores.persistentVersionedKeyValueStore(name, retention), Step.TEXT, Step.TEXT);
            default -> Stores.windowStoreBuilder(
                inMemory ? Stores.inMemoryWindowStore(name, retention, size, duplicates) : Stores.persistentWindowStore(name, retention, size, duplicates),
                Step.TEXT, Step.TEXT);
        };
        if (store.get("caching").asBoolean() && !type.equals("versioned")) builder.withCachingEnabled();
        if (!store.get("logging").asBoolean()) builder.withLoggingDisabled();
    }

    static FixedKeyProcessorSupplier<String, String, String> ofValues(int id) {
        return () -> new ContextualFixedKeyProcessor<>() {
            @Override
            public void process(FixedKeyRecord<String, String> record) {
                long timestamp = record.timestamp() + Functions.choose(3, id, record.key(), record.value());
                String value = Functions.combine(record.value(), "@", "" + context().currentStreamTimeMs() % 100_000);
                context().forward(record.withValue(value).withTimestamp(timestamp));
            }
        };
    }

    @Override
    public Set<StoreBuilder<?>> stores() {
        return Set.of(builder);
    }

    @Override
    public Processor<String, String, String, String> get() {
        return new ContextualProcessor<>() {
            @Override
            public void init(ProcessorContext<String, String> context) {
                super.init(context);
                if (!step.has("punctuate")) return;
                JsonNode punctuate = step.json().get("punctuate");
                boolean byStreamTime = punctuate.get("type").asText().equals("streamTime");
                context.schedule(
                    Step.duration(punctuate, "intervalMs"),
                    byStreamTime ? PunctuationType.STREAM_TIME : PunctuationType.WALL_CLOCK_TIME,
                    time -> punctuate(context, time, byStreamTime));
            }

            @Override
            public void process(Record<String, String> record) {
                context().forward(record.key() == null ? record : record.withValue(update(context(), record)));
            }
        };
    }

    private void punctuate(ProcessorContext<String, String> context, long time, boolean byStreamTime) {
        long timestamp = byStreamTime ? time : Math.max(0, context.currentStreamTimeMs());
        context.forward(new Record<>("a", "tick" + time % 100_000, timestamp));
        if (!type.equals("keyValue")) return;
        KeyValueStore<String, String> store = context.getStateStore(step.storeName());
        for (var entry : toList(store.all())) {
            if (Functions.test(step.id(), entry.key, entry.value)) continue;
            store.delete(entry.key);
            context.forward(new Record<>(entry.key, entry.value, timestamp));
        }
    }

    /** Writes the record to the store, and returns a summary of what the store then has for its key. */
    private String update(ProcessorContext<String, String> context, Record<String, String> record) {
        String key = record.key();
        long time = record.timestamp();
        long size = step.duration("sizeMs").toMillis();
        String found = "";
        switch (type) {
            case "keyValue" -> {
                KeyValueStore<String, String> store = context.getStateStore(step.storeName());
                store.put(key, record.value() == null ? null : Functions.combine(store.get(key), "+", record.value()));
                for (var entry : toList(store.range("a", key))) found = Functions.combine(found, ",", entry.value);
            }
            case "session" -> {
                SessionStore<String, String> store = context.getStateStore(step.storeName());
                store.put(new Windowed<>(key, new SessionWindow(time, time + size)), record.value());
                for (var entry : toList(store.findSessions(key, Math.max(0, time - size), time))) found = Functions.combine(found, ",", entry.value);
            }
            case "versioned" -> {
                VersionedKeyValueStore<String, String> store = context.getStateStore(step.storeName());
                store.put(key, record.value(), time);
                for (var version : Arrays.asList(store.get(key), store.get(key, Math.max(0, time - size)))) {
                    found = Functions.combine(found, ",", version == null ? null : version.value() + "@" + version.timestamp() % 100_000);
                }
            }
            default -> {
                WindowStore<String, String> store = context.getStateStore(step.storeName());
                store.put(key, record.value(), time - time % size);
                var windows = store.fetch(key, Instant.ofEpochMilli(Math.max(0, time - 3 * size)), Instant.ofEpochMilli(time));
                for (var entry : toList(windows)) found = Functions.combine(found, ",", entry.value);
            }
        }
        return found;
    }

    private static <K> List<KeyValue<K, String>> toList(KeyValueIterator<K, String> iterator) {
        List<KeyValue<K, String>> entries = new ArrayList<>();
        try (iterator) {
            iterator.forEachRemaining(entries::add);
        }
        return entries;
    }
}

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.*;

/** A step of scenario/scenario.ts, and its options as Kafka Streams takes them. */
record Step(JsonNode json) {
    static final Serde<String> TEXT = Serdes.String();

    static Duration duration(JsonNode json, String field) {
        return Duration.ofMillis(json.get(field).asLong());
    }

    Duration duration(String field) {
        return duration(json, field);
    }

    int id() {
        return json.get("id").asInt();
    }

    int input(int index) {
        return json.get("inputs").get(index).asInt();
    }

    String text(String field) {
        return json.get(field).asText();
    }

    boolean has(String field) {
        return json.has(field);
    }

    boolean is(String field) {
        return json.path(field).asBoolean();
    }

    String name() {
        return "step" + id();
    }

    String storeName() {
        return "store" + id();
    }

    /** Null lets Kafka Streams generate the name. */
    String optionalName() {
        return is("named") ? name() : null;
    }

    Named named() {
        return new Named(optionalName()) {};
    }

    <V> Materialized<String, V, KeyValueStore<Bytes, byte[]>> tableStore(Serde<V> value) {
        JsonNode store = json.get("store");
        if (!store.has("historyMs")) return store(value);
        return configure(Materialized.as(Stores.persistentVersionedKeyValueStore(storeName(), duration(store, "historyMs"))), value);
    }

    <V, S extends StateStore> Materialized<String, V, S> store(Serde<V> value) {
        return configure(Materialized.as(storeName()), value);
    }

    private <V, S extends StateStore> Materialized<String, V, S> configure(Materialized<String, V, S> materialized, Serde<V> value) {
        JsonNode store = json.get("store");
        if (!store.get("caching").asBoolean()) materialized.withCachingDisabled();
        if (!store.get("logging").asBoolean()) materialized.withLoggingDisabled();
        if (store.has("retentionMs")) materialized.withRetention(duration(store, "retentionMs"));
        return materialized.withKeySerde(TEXT).withValueSerde(value);
    }

    @SuppressWarnings("unchecked")
    <K> Suppressed<K> suppressed() {
        JsonNode suppress = json.get("suppress");
        String name = "suppress" + id();
        if (!suppress.has("timeLimitMs")) {
            return (Suppressed<K>) Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()).withName(name);
        }
        Suppressed.BufferConfig<?> buffer = suppress.has("recordsMax")
            ? Suppressed.BufferConfig.maxRecords(suppress.get("recordsMax").asLong()).emitEarlyWhenFull()
            : Suppressed.BufferConfig.unbounded();
        return Suppressed.<K>untilTimeLimit(duration(suppress, "timeLimitMs"), buffer).withName(name);
    }
}

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;

/** Reads one case per line, applies the Java transform, and prints the result as apply.ts describes it. */
public class Apply {
    static final ObjectMapper JSON = new ObjectMapper();
    static final JsonConverter CONVERTER = new JsonConverter();

    public static void main(String[] args) throws Exception {
        CONVERTER.configure(Map.of("replace.null.with.default", "false"), false);
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = input.readLine()) != null; ) {
            try {
                System.out.println(JSON.writeValueAsString(apply(JSON.readTree(line))));
            } catch (RuntimeException e) {
                System.out.println("\"error\"");
            }
        }
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    static ObjectNode apply(JsonNode test) throws Exception {
        var transform = (Transformation) Class.forName(test.get("type").asText()).getConstructor().newInstance();
        transform.configure(JSON.convertValue(test.get("config"), Map.class));
        SchemaAndValue key = read(test.get("key")), value = read(test.get("value"));
        String topic = "shop.public.orders";
        long time = 1700000000123L;
        // The outbox router clears the partition, which a sink record must have.
        ConnectRecord<?> record = test.get("type").asText().contains("outbox")
                ? new SourceRecord(null, null, topic, 3, key.schema(), key.value(), value.schema(), value.value(), time)
                : new SinkRecord(topic, 3, key.schema(), key.value(), value.schema(), value.value(), 42, time, TimestampType.CREATE_TIME);
        record.headers().addString("origin", "test");
        ConnectRecord<?> result = transform.apply(record);
        if (result == null) return null;
        ObjectNode out = JSON.createObjectNode().put("topic", result.topic()).put("timestamp", result.timestamp());
        out.set("key", write(result.keySchema(), result.key()));
        out.set("value", write(result.valueSchema(), result.value()));
        var headers = out.putArray("headers");
        for (var header : result.headers()) headers.addArray().add(header.key()).add(write(header.schema(), header.value()));
        return out;
    }

    static SchemaAndValue read(JsonNode json) throws Exception {
        return CONVERTER.toConnectData("", json.isNull() ? null : JSON.writeValueAsBytes(json));
    }

    static JsonNode write(Schema schema, Object value) throws Exception {
        return value == null ? null : JSON.readTree(CONVERTER.fromConnectData("", schema, value));
    }
}

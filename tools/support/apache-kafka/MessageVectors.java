import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/**
 * Serializes messages with the Apache Kafka release on the class path. The input is a JSON array of {name, version, value},
 * where a value has the form of Kafka's JSON converters. The output has a line for each message: its bytes in hexadecimal, or
 * "-" if this release lacks the message or the version.
 */
public class MessageVectors {
    private static final List<String> CLASS_NAMES = List.of(
        "org.apache.kafka.common.message.%sData",
        "org.apache.kafka.common.message.%s",
        "org.apache.kafka.common.metadata.%s",
        "org.apache.kafka.coordinator.group.generated.%s",
        "org.apache.kafka.coordinator.share.generated.%s",
        "org.apache.kafka.coordinator.transaction.generated.%s");

    public static void main(String[] args) throws Exception {
        boolean hasFailed = false;
        for (JsonNode sample : new ObjectMapper().readTree(System.in)) {
            String name = sample.get("name").asText();
            short version = sample.get("version").shortValue();
            try {
                System.out.println(serialize(name, version, sample.get("value")).orElse("-"));
            } catch (ReflectiveOperationException | RuntimeException error) {
                Throwable cause = error.getCause() == null ? error : error.getCause();
                System.err.printf("Kafka cannot write %s v%d; compare its schema with Kafka's: %s%n", name, version, cause);
                hasFailed = true;
            }
        }
        if (hasFailed) System.exit(1);
    }

    private static Optional<String> serialize(String name, short version, JsonNode value) throws ReflectiveOperationException {
        Class<?> type = classOf(name).orElse(null);
        if (type == null) return Optional.empty();
        Message empty = (Message) type.getConstructor().newInstance();
        if (version < empty.lowestSupportedVersion() || version > empty.highestSupportedVersion()) return Optional.empty();
        var read = Class.forName(type.getName() + "JsonConverter").getMethod("read", JsonNode.class, short.class);
        Message message = (Message) read.invoke(null, value, version);
        var cache = new ObjectSerializationCache();
        ByteBuffer bytes = ByteBuffer.allocate(message.size(cache, version));
        message.write(new ByteBufferAccessor(bytes), cache, version);
        return Optional.of(HexFormat.of().formatHex(bytes.array()));
    }

    private static Optional<Class<?>> classOf(String name) {
        for (String pattern : CLASS_NAMES) {
            try {
                return Optional.of(Class.forName(pattern.formatted(name)));
            } catch (ClassNotFoundException absent) {
                // The message may be in another module.
            }
        }
        return Optional.empty();
    }
}

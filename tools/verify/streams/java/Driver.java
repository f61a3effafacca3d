import static java.nio.charset.StandardCharsets.*;

import com.fasterxml.jackson.databind.*;
import com.fasterxml.jackson.databind.node.*;
import java.io.*;
import java.time.*;
import java.util.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.test.TestRecord;

/** Reads one scenario from each line, runs it in TopologyTestDriver, and prints its result as one line. The argument is a state directory. */
public final class Driver {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Instant START = Instant.ofEpochMilli(1_000_000);

    public static void main(String[] args) throws IOException {
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        var output = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
        int count = 0;
        for (String line; (line = input.readLine()) != null; ) output.println(run(JSON.readTree(line), args[0] + "/" + count++));
    }

    private static ObjectNode run(JsonNode scenario, String stateDirectory) {
        Properties config = new Properties();
        config.putAll(Map.of("application.id", "app", "bootstrap.servers", "unused:9092", "state.dir", stateDirectory));
        ObjectNode result = JSON.createObjectNode().put("description", "");
        ObjectNode topics = result.putObject("topics");
        int event = -1;
        try {
            Topology topology = Topologies.build(scenario, config);
            result.put("description", topology.describe().toString());
            try (var driver = new TopologyTestDriver(topology, config, START)) {
                for (JsonNode each : scenario.get("events")) {
                    event++;
                    apply(driver, each);
                    collect(driver, topics, event);
                }
            }
        } catch (RuntimeException error) {
            Throwable cause = error;
            while (cause.getCause() != null) cause = cause.getCause();
            String place = Arrays.stream(cause.getStackTrace())
                .filter(frame -> frame.getClassName().matches(".*kstream.internals.*"))
                .findFirst().map(frame -> " in " + frame.getFileName()).orElse("");
            result.putObject("error").put("event", event).put("message", cause + place);
        }
        return result;
    }

    private static void apply(TopologyTestDriver driver, JsonNode event) {
        if (event.has("advanceWallClockMs")) {
            driver.advanceWallClockTime(Step.duration(event, "advanceWallClockMs"));
            return;
        }
        var record = new TestRecord<>(
            event.get("key").textValue(), event.get("value").textValue(), Instant.ofEpochMilli(event.get("timestampMs").asLong()));
        if (event.has("header")) record.headers().add("h", event.get("header").asText().getBytes(UTF_8));
        driver.createInputTopic(event.get("topic").asText(), new StringSerializer(), new StringSerializer()).pipeInput(record);
    }

    private static void collect(TopologyTestDriver driver, ObjectNode topics, int event) {
        for (String topic : driver.producedTopicNames()) {
            var bytes = new ByteArrayDeserializer();
            for (var record : driver.createOutputTopic(topic, bytes, bytes).readRecordsToList()) {
                StringJoiner headers = new StringJoiner(",");
                for (var header : record.headers()) headers.add(header.key() + "=" + text(header.value()));
                topics.withArrayProperty(topic).addArray()
                    .add(event).add(record.timestamp()).add(text(record.key())).add(text(record.value())).add(headers.toString());
            }
        }
    }

    private static String text(byte[] bytes) {
        return bytes == null ? null : new String(bytes, ISO_8859_1);
    }
}

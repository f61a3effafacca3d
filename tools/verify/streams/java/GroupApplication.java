import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;

/**
 * An instance in a streams group (KIP-1071) that counts the values of APP-input exactly once, and writes each count to APP-output.
 * It prints its tasks and the endpoints that it knows, until its standard input has a line.
 * Arguments: bootstrap servers, application id, state directory, application.server.
 */
public final class GroupApplication {
    private static final String STORE = "counts";

    public static void main(String[] args) throws Exception {
        Properties config = new Properties();
        config.putAll(Map.of("bootstrap.servers", args[0], "application.id", args[1], "state.dir", args[2]));
        config.putAll(Map.of("application.server", args[3], "group.protocol", "streams"));
        config.putAll(Map.of("processing.guarantee", "exactly_once_v2", "statestore.cache.max.bytes", 0));
        config.putAll(Map.of("default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));

        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(args[1] + "-input")
            .groupBy((key, value) -> value)
            .count(Materialized.as(STORE))
            .toStream()
            .mapValues(count -> count.toString())
            .to(args[1] + "-output");

        try (var streams = new KafkaStreams(builder.build(), config)) {
            streams.setUncaughtExceptionHandler(error -> {
                error.printStackTrace();
                Runtime.getRuntime().halt(1);
                return null;
            });
            streams.start();
            ObjectMapper json = new ObjectMapper();
            for (; System.in.available() == 0; Thread.sleep(200)) {
                if (streams.state() == KafkaStreams.State.RUNNING) System.out.println(json.writeValueAsString(report(streams)));
            }
        }
    }

    private static Map<String, Object> report(KafkaStreams streams) {
        var threads = streams.metadataForLocalThreads();
        List<String> active = threads.stream().flatMap(each -> each.activeTasks().stream()).map(task -> task.taskId().toString()).toList();
        List<String> standby = threads.stream().flatMap(each -> each.standbyTasks().stream()).map(task -> task.taskId().toString()).toList();
        List<String> hosts = streams.streamsMetadataForStore(STORE).stream().map(each -> each.host()).sorted().toList();
        return Map.of("active", active, "standby", standby, "hosts", hosts);
    }
}

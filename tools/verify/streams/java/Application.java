import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.streams.KafkaStreams;

/** Runs a scenario's topology exactly once until its standard input ends. Arguments: bootstrap servers, state directory, scenario. */
public final class Application {
    public static void main(String[] args) throws IOException {
        Properties config = new Properties();
        config.putAll(Map.of("application.id", "app", "bootstrap.servers", args[0], "state.dir", args[1]));
        config.put("processing.guarantee", "exactly_once_v2");
        // A member that has stopped does not leave its group.
        config.putAll(Map.of("session.timeout.ms", 6000, "heartbeat.interval.ms", 500));
        try (var streams = new KafkaStreams(Topologies.build(new ObjectMapper().readTree(args[2]), config), config)) {
            streams.setUncaughtExceptionHandler(error -> {
                error.printStackTrace();
                Runtime.getRuntime().halt(1);
                return null;
            });
            streams.start();
            System.in.readAllBytes();
        }
    }
}

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.table.api.TableEnvironment;

/**
 * Runs one Flink SQL job at a time on a mini cluster in this JVM. Arguments: checkpoint directory, checkpoint interval.
 * Each input line is a statement, or CANCEL. The program prints "done N" after the Nth line.
 */
public final class FlinkSession {
    private static volatile JobClient job;

    private static Configuration configuration(String checkpoints, String interval) {
        return Configuration.fromMap(Map.ofEntries(
            Map.entry("parallelism.default", "1"),
            Map.entry("pipeline.object-reuse", "true"),
            Map.entry("state.backend.type", "hashmap"),
            Map.entry("execution.checkpointing.mode", "EXACTLY_ONCE"),
            Map.entry("execution.checkpointing.interval", interval),
            Map.entry("execution.checkpointing.dir", checkpoints),
            Map.entry("restart-strategy.type", "disable"),
            Map.entry("table.local-time-zone", "UTC"),
            Map.entry("jobmanager.bind-host", "127.0.0.1"),
            Map.entry("taskmanager.bind-host", "127.0.0.1"),
            Map.entry("rest.bind-address", "127.0.0.1"),
            Map.entry("rest.bind-port", "0")));
    }

    private static void start(JobClient started) {
        job = started;
        started.getJobExecutionResult().whenComplete((result, error) -> {
            if (job == started) fail(error == null ? new IllegalStateException("The job has ended.") : error);
        });
    }

    private static void cancel() throws Exception {
        JobClient cancelled = job;
        job = null;
        cancelled.cancel().get();
        cancelled.getJobExecutionResult().exceptionally(error -> null).get();
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    public static void main(String[] args) {
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            TableEnvironment tables = TableEnvironment.create(configuration(args[0], args[1]));
            int count = 0;
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                if (line.equals("CANCEL")) cancel();
                else tables.executeSql(line).getJobClient().ifPresent(FlinkSession::start);
                System.out.println("done " + ++count);
            }
        } catch (Throwable error) {
            fail(error);
        }
        System.exit(0);
    }
}

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/**
 * Formats and runs Apache Kafka nodes in one JVM, each from its own file.
 * Arguments: the configuration files, "--", and the options of kafka-storage format.
 * Prints "ready", and exits when its standard input ends. Exits with status 1 if a node cannot start.
 */
public class ReferenceNodes {
  public static void main(String[] args) throws Exception {
    List<String> arguments = Arrays.asList(args);
    int separator = arguments.indexOf("--");
    List<KafkaRaftServer> servers = new ArrayList<>();
    for (String file : arguments.subList(0, separator)) {
      List<String> format = new ArrayList<>(List.of("format", "--config", file));
      format.addAll(arguments.subList(separator + 1, args.length));
      StorageTool.execute(format.toArray(String[]::new), System.err);
      servers.add(new KafkaRaftServer(new KafkaConfig(Utils.loadProps(file), false), Time.SYSTEM));
    }
    // The nodes wait for each other, so they must start together.
    List<Thread> starting = servers.stream().map(server -> Thread.ofPlatform().start(() -> ReferenceCluster.startOrEnd(server))).toList();
    for (Thread thread : starting) thread.join();
    System.out.println("ready");
    while (System.in.read() >= 0) continue;
    Runtime.getRuntime().halt(0);
  }
}

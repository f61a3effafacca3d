import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;

/**
 * An Apache Kafka cluster in one JVM, for comparisons: node 1 is broker and controller, the others are brokers.
 * Arguments: folder, ports of the brokers and then of the controller with commas between, log dirs of each, key=value ….
 * Prints "ready", and stops the servers when its standard input ends. Ends with status 1 if a server cannot start, e.g. because its
 * port is taken. Folders that are already formatted keep their data.
 */
public class ReferenceCluster {
  public static void main(String[] args) throws Exception {
    Path folder = Path.of(args[0]);
    String[] ports = args[1].split(",");
    int brokers = ports.length - 1;
    int logDirs = Integer.parseInt(args[2]);
    List<String> options = Arrays.asList(args).subList(3, args.length);
    List<KafkaRaftServer> servers = new ArrayList<>();
    for (int id = 1; id <= brokers; id++) servers.add(server(folder, id, ports, logDirs, options));
    List<Thread> starting = new ArrayList<>();
    for (KafkaRaftServer server : servers) {
      Thread thread = new Thread(() -> startOrEnd(server));
      thread.start();
      starting.add(thread);
    }
    for (Thread thread : starting) thread.join();
    System.out.println("ready");
    System.out.flush();
    while (System.in.read() >= 0) continue;
    // Node 1 last: the others need its controller for a clean shutdown.
    for (int i = servers.size() - 1; i >= 0; i--) servers.get(i).shutdown();
    Runtime.getRuntime().halt(0);
  }

  static void startOrEnd(KafkaRaftServer server) {
    try {
      server.startup();
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  static KafkaRaftServer server(Path folder, int id, String[] ports, int logDirs, List<String> options) throws Exception {
    List<String> dirs = new ArrayList<>();
    for (int i = 0; i < logDirs; i++) dirs.add(folder.resolve("node-" + id + (logDirs > 1 ? "-" + i : "")).toString());
    String controller = "127.0.0.1:" + ports[ports.length - 1];
    String broker = "PLAINTEXT://127.0.0.1:" + ports[id - 1];
    List<String> lines = new ArrayList<>(List.of(
        "process.roles=" + (id == 1 ? "broker,controller" : "broker"),
        "node.id=" + id,
        "controller.quorum.voters=1@" + controller,
        "controller.listener.names=CONTROLLER",
        "listeners=" + broker + (id == 1 ? ",CONTROLLER://" + controller : ""),
        "log.dirs=" + String.join(",", dirs)));
    if (id == 1) lines.add("advertised.listeners=" + broker + ",CONTROLLER://" + controller);
    lines.addAll(options);
    Path file = folder.resolve("node-" + id + ".properties");
    Files.createDirectories(folder);
    Files.write(file, lines);
    String[] format = {"format", "-t", "4L6g3nShT-eMCtK--X86sw", "-c", file.toString(), "--ignore-formatted"};
    StorageTool.execute(format, System.err);
    Properties properties = new Properties();
    try (var in = Files.newInputStream(file)) {
      properties.load(in);
    }
    return new KafkaRaftServer(new KafkaConfig(properties, false), Time.SYSTEM);
  }
}

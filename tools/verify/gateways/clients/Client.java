// See ../application.ts. The Java agent adds the tracing.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

public class Client {
  static final AtomicLong numbers = new AtomicLong();
  static String[] arguments;
  static volatile boolean isStopping;

  public static void main(String[] args) throws Exception {
    arguments = args;
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> System.out.println("error " + error));
    var producers = new ArrayList<Thread>();
    for (var input = new Scanner(System.in); input.hasNextLine(); System.out.println("done")) {
      var words = input.nextLine().split(" ");
      switch (words[0]) {
        case "consume" -> start(() -> consume(words));
        case "produce" -> Arrays.stream(words).skip(4).forEach(id -> producers.add(start(() -> produce(words, id))));
        default -> {
          isStopping = true;
          for (var producer : producers) producer.join();
          isStopping = false;
        }
      }
    }
    System.exit(0);
  }

  static Thread start(Runnable work) {
    var thread = new Thread(work);
    thread.start();
    return thread;
  }

  static Map<String, Object> config(String bootstrap, Map<String, Object> own) {
    var config = new HashMap<>(own);
    config.putAll(Map.of("bootstrap.servers", bootstrap, "security.protocol", "SASL_SSL", "sasl.mechanism", "SCRAM-SHA-512"));
    config.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", arguments[0]));
    config.put("sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=\"" + arguments[1] + "\";");
    return config;
  }

  static void produce(String[] words, String id) {
    var config = config(words[1], Map.of("client.id", id, "compression.type", words[2]));
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      int partitions = producer.partitionsFor(arguments[2]).size();
      var name = Thread.currentThread().getName();
      long start = System.nanoTime();
      for (int sent = 0; !isStopping; sent++) {
        var key = String.valueOf(numbers.incrementAndGet());
        producer.send(new ProducerRecord<>(arguments[2], sent % partitions, key, "tea ".repeat(50)),
            (result, error) -> System.out.println(error == null ? "acknowledged " + key + " " + name : "error " + error));
        LockSupport.parkNanos(start + sent * 1_000_000_000L / Integer.parseInt(words[3]) - System.nanoTime());
      }
    }
  }

  static void consume(String[] words) {
    var config = config(words[1], Map.of("group.id", words[2], "fetch.min.bytes", words[3], "auto.offset.reset", "earliest"));
    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(arguments[2]));
    while (true) {
      for (var record : consumer.poll(Duration.ofSeconds(1))) {
        var context = record.headers().lastHeader("traceparent");
        System.out.println("consumed " + words[2] + " " + record.key() + " " + (context == null ? "" : new String(context.value())));
      }
    }
  }
}

// A member of a share group with Kafka's Java client; see cases/share-groups.mjs. Arguments: bootstrap, topic, group.
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

public class ShareDriver {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static volatile boolean stopped;

  private static void emit(Map<String, Object> event) {
    System.out.println(JSON.valueToTree(event).toString());
  }

  public static void main(String[] args) {
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      stopped = true;
      try {
        main.join();
      } catch (InterruptedException ignored) {
        // The process ends anyway.
      }
    }));
    Map<String, Object> config = Map.of(
        "bootstrap.servers", args[0],
        "group.id", args[2],
        "share.acknowledgement.mode", "explicit",
        "share.acquire.mode", "record_limit",
        "max.poll.records", 20);
    try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(args[1]));
      while (!stopped) {
        try {
          handle(consumer);
        } catch (KafkaException error) {
          emit(Map.of("event", "problem", "error", error.toString()));
        }
      }
    }
    emit(Map.of("event", "done"));
  }

  private static void handle(KafkaShareConsumer<String, String> consumer) {
    Map<Integer, List<String>> accepted = new HashMap<>();
    for (var record : consumer.poll(Duration.ofMillis(500))) {
      String job = record.value();
      int count = record.deliveryCount().orElseThrow();
      emit(Map.of("event", "received", "job", job, "deliveryCount", count));
      if (job.startsWith("bad")) {
        consumer.acknowledge(record, AcknowledgeType.REJECT);
      } else if (job.startsWith("retry") && count == 1) {
        consumer.acknowledge(record, AcknowledgeType.RELEASE);
      } else {
        consumer.acknowledge(record, AcknowledgeType.ACCEPT);
        accepted.computeIfAbsent(record.partition(), partition -> new ArrayList<>()).add(job);
      }
    }
    consumer.commitSync(Duration.ofSeconds(20)).forEach((at, error) -> {
      if (error.isEmpty()) emit(Map.of("event", "accepted", "jobs", accepted.getOrDefault(at.partition(), List.of())));
      else emit(Map.of("event", "problem", "error", error.get().toString()));
    });
  }
}

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Members of a share group, one thread each. Arguments: bootstrap server, topic and group, members, records per poll, acquire mode.
 * Each line of input sets a mode: "run", "slow" (one job in 1,000 takes 10 s) or "pause". The response is a line with
 * the totals: accepted jobs, failed acknowledgements, redeliveries, members that have had a job, and the time in ns.
 */
public class ShareMembers {
  static final Object modeChanged = new Object();
  static volatile String mode = "pause";
  static final LongAdder accepted = new LongAdder();
  static final LongAdder failed = new LongAdder();
  static final LongAdder redelivered = new LongAdder();
  static final LongAdder active = new LongAdder();

  public static void main(String[] args) throws Exception {
    Map<String, Object> settings = Map.of(
        "bootstrap.servers", args[0],
        "group.id", args[1],
        "max.poll.records", args[3],
        "share.acquire.mode", args[4],
        // With the default of 50 MB and a backlog of small batches, each fetch costs Kafka many times as much.
        "fetch.max.bytes", 8_192 + 512 * Integer.parseInt(args[3]),
        "enable.metrics.push", "false");
    for (int i = 0; i < Integer.parseInt(args[2]); i++) {
      Thread member = new Thread(() -> consume(settings, args[1]));
      member.setUncaughtExceptionHandler((thread, error) -> {
        error.printStackTrace();
        Runtime.getRuntime().halt(1);
      });
      member.start();
    }
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      synchronized (modeChanged) {
        mode = line;
        modeChanged.notifyAll();
      }
      System.out.println(accepted + " " + failed + " " + redelivered + " " + active + " " + System.nanoTime());
    }
    Runtime.getRuntime().halt(0);
  }

  static void consume(Map<String, Object> settings, String topic) {
    var consumer = new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.setAcknowledgementCommitCallback((offsets, error) ->
        offsets.values().forEach((each) -> (error == null ? accepted : failed).add(each.size())));
    consumer.subscribe(List.of(topic));
    for (boolean isActive = false; ; ) {
      if (mode.equals("pause")) {
        consumer.commitSync();
        waitWhile("pause", Long.MAX_VALUE / 2);
      }
      // Each poll accepts the records of the previous one.
      for (ConsumerRecord<byte[], byte[]> job : consumer.poll(Duration.ofSeconds(1))) {
        if (!isActive) active.increment();
        isActive = true;
        if (job.deliveryCount().orElse((short) 1) > 1) redelivered.increment();
        if (job.offset() % 1000 == 999) waitWhile("slow", 10_000);
      }
    }
  }

  static void waitWhile(String wanted, long limitMs) {
    long endMs = System.currentTimeMillis() + limitMs;
    synchronized (modeChanged) {
      try {
        for (long leftMs; mode.equals(wanted) && (leftMs = endMs - System.currentTimeMillis()) > 0; ) {
          modeChanged.wait(leftMs);
        }
      } catch (InterruptedException interrupted) {
        throw new IllegalStateException(interrupted);
      }
    }
  }
}

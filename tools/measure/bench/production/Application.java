import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** Producers and consumer groups with default settings. applications.ts describes the commands. */
public class Application {
  static final int PRODUCERS = 4, MEMBERS = 3, RECORD_BYTES = 1000;
  static final long TRANSACTION_NS = 100_000_000;

  record Round(long[] latenciesNs, AtomicInteger received, CountDownLatch missing) {}

  final String topic;
  final int groups;
  final boolean isTransactional;
  final List<Producer<byte[], byte[]>> producers = new ArrayList<>();
  final List<Thread> members = new ArrayList<>();
  final Map<Thread, Integer> assigned = new ConcurrentHashMap<>();
  volatile boolean isOpen = true;
  volatile Round round;

  Application(Path file, String topic, int groups, boolean isTransactional) throws Exception {
    this.topic = topic;
    this.groups = groups;
    this.isTransactional = isTransactional;
    var settings = new Properties();
    settings.load(Files.newBufferedReader(file));
    for (int i = 0; i < PRODUCERS; i++) {
      if (isTransactional) settings.put("transactional.id", topic + "-" + i);
      producers.add(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
      if (isTransactional) producers.get(i).initTransactions();
    }
    settings.put("auto.offset.reset", "earliest");
    if (isTransactional) settings.put("isolation.level", "read_committed");
    for (int i = 0; i < groups * MEMBERS; i++) {
      settings.put("group.id", topic + "-" + i / MEMBERS);
      var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
      members.add(started(() -> consume(consumer)));
    }
    while (assigned.values().stream().filter(count -> count > 0).count() < members.size()) Thread.sleep(50);
  }

  void consume(KafkaConsumer<byte[], byte[]> consumer) {
    consumer.subscribe(List.of(topic));
    while (isOpen) {
      var records = consumer.poll(Duration.ofMillis(500));
      if (round == null) assigned.put(Thread.currentThread(), consumer.assignment().size());
      for (var record : records) {
        round.latenciesNs[round.received.getAndIncrement()] = System.nanoTime() - ByteBuffer.wrap(record.value()).getLong();
        round.missing.countDown();
      }
    }
    consumer.close();
  }

  void produce(int index, long startNs, int rate, int count) {
    var producer = producers.get(index);
    var random = ThreadLocalRandom.current();
    long commitNs = startNs + TRANSACTION_NS;
    if (isTransactional) producer.beginTransaction();
    for (long i = index; i < count; i += PRODUCERS) {
      long dueNs = rate == 0 ? System.nanoTime() : startNs + i * 1_000_000_000 / rate;
      if (isTransactional && dueNs >= commitNs) {
        producer.commitTransaction();
        producer.beginTransaction();
        commitNs = System.nanoTime() + TRANSACTION_NS;
      }
      for (long leftNs; (leftNs = dueNs - System.nanoTime()) > 0; ) LockSupport.parkNanos(leftNs);
      var value = ByteBuffer.allocate(RECORD_BYTES).putLong(dueNs);
      while (value.position() < RECORD_BYTES / 2) value.putLong(random.nextLong());
      var key = Integer.toString(random.nextInt(100_000)).getBytes();
      producer.send(new ProducerRecord<>(topic, key, value.array()), (metadata, error) -> {
        if (error != null) fail(error);
      });
    }
    if (isTransactional) producer.commitTransaction();
    else producer.flush();
  }

  String run(long startNs, int rate, int count) throws Exception {
    int expected = count * groups;
    round = new Round(new long[expected], new AtomicInteger(), new CountDownLatch(expected));
    var senders = new ArrayList<Thread>();
    for (int i = 0; i < PRODUCERS; i++) {
      int index = i;
      senders.add(started(() -> produce(index, startNs, rate, count)));
    }
    for (var sender : senders) sender.join();
    if (!round.missing.await(2, TimeUnit.MINUTES)) throw new TimeoutException(round.missing.getCount() + " records did not arrive");
    double seconds = (System.nanoTime() - startNs) / 1e9;
    Arrays.sort(round.latenciesNs);
    return seconds + " " + round.latenciesNs[expected / 2] / 1e6 + " " + round.latenciesNs[(int) (expected * 0.99)] / 1e6;
  }

  /** At a rate, the records of the applications are due in turn, so that no system always finds the cores busy. */
  static String runTogether(List<Application> applications, int rate, int count) throws Exception {
    long firstNs = System.nanoTime(), stepNs = rate == 0 ? 0 : 1_000_000_000L / rate / applications.size();
    var runs = new ArrayList<FutureTask<String>>();
    for (var application : applications) {
      long startNs = firstNs + runs.size() * stepNs;
      var run = new FutureTask<>(() -> application.run(startNs, rate, count));
      runs.add(run);
      started(run);
    }
    var results = new StringJoiner("\t");
    for (var run : runs) results.add(run.get());
    return results.toString();
  }

  void close() throws Exception {
    isOpen = false;
    producers.forEach(Producer::close);
    for (var member : members) member.join();
  }

  static Thread started(Runnable work) {
    var thread = new Thread(work);
    thread.start();
    return thread;
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    var byName = new HashMap<String, Application>();
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      var words = line.split("\t");
      switch (words[0]) {
        case "open" -> byName.put(words[1], new Application(Path.of(words[2]), words[3], Integer.parseInt(words[4]), words[5].equals("true")));
        case "run" -> System.out.print(runTogether(Arrays.stream(words[1].split(",")).map(byName::get).toList(), Integer.parseInt(words[2]), Integer.parseInt(words[3])));
        default -> byName.remove(words[1]).close();
      }
      System.out.println();
    }
    System.exit(0);
  }
}

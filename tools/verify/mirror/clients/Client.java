import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/** Kafka's Java client and Kafka Streams. ../application.ts describes the arguments, commands and events. */
public final class Client {
    private interface Work {
        void run(AtomicBoolean isStopped) throws Exception;
    }

    private static final Map<String, AutoCloseable> running = new HashMap<>();
    private static List<String> arguments;
    private static int sent = 0;

    public static void main(String[] args) throws Exception {
        arguments = List.of(args);
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; emit("done")) {
            try {
                execute(line.split("\t"));
            } catch (Exception error) {
                fail(error);
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static void execute(String[] words) throws Exception {
        String side = words[1];
        String name = words[0] + " " + side;
        switch (words[0]) {
            case "produce" -> start(name, isStopped -> produce(side, words[2], isStopped));
            case "consume" -> start(name, isStopped -> consume(side, words[2], words[3], isStopped));
            case "transact" -> start(name, isStopped -> transact(side, words[2], isStopped));
            case "hold" -> running.put(name, hold(side, words[2]));
            case "count" -> running.put(words[2] + " " + side, count(side, words[2], words[3], words[4]));
            case "stop" -> running.remove(words[2] + " " + side).close();
            case "write" -> write(side, words[2], words[3]);
            case "read" -> read(side, words[2], words[3]);
            default -> throw new IllegalArgumentException(words[0]);
        }
    }

    private static void start(String name, Work work) {
        var isStopped = new AtomicBoolean();
        var thread = new Thread(() -> {
            try {
                work.run(isStopped);
            } catch (Exception error) {
                fail(error);
            }
        });
        thread.start();
        running.put(name, () -> {
            isStopped.set(true);
            thread.join();
        });
    }

    private static void produce(String side, String topic, AtomicBoolean isStopped) throws Exception {
        try (var producer = producer(side, Map.of("compression.type", "lz4"))) {
            for (int partitions = producer.partitionsFor(topic).size(); !isStopped.get(); Thread.sleep(40)) {
                String value = "java-" + sent;
                long sentNs = System.nanoTime();
                producer.send(new ProducerRecord<>(topic, sent++ % partitions, null, value), (at, error) -> {
                    if (error != null) fail(error);
                    else emit("acknowledged", side, at.partition(), at.offset(), value, (System.nanoTime() - sentNs) / 1_000_000);
                });
            }
        }
    }

    private static void consume(String side, String topic, String group, AtomicBoolean isStopped) {
        try (var consumer = consumer(side, Map.of("group.id", group, "auto.commit.interval.ms", 1000))) {
            consumer.subscribe(List.of(topic));
            while (!isStopped.get()) poll(consumer, "consumed", side);
        }
    }

    private static void read(String side, String topic, String isolation) {
        try (var consumer = consumer(side, Map.of("isolation.level", isolation))) {
            var partitions = consumer.partitionsFor(topic).stream().map(each -> new TopicPartition(topic, each.partition())).toList();
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) poll(consumer, "read", side);
        }
    }

    private static void poll(KafkaConsumer<String, String> consumer, String event, String side) {
        for (var record : consumer.poll(Duration.ofMillis(100))) emit(event, side, record.partition(), record.offset(), record.value());
    }

    private static void write(String side, String topic, String codec) throws Exception {
        try (var producer = producer(side, Map.of("compression.type", codec, "linger.ms", 1000))) {
            for (int batch = 0; batch < 3; batch++) send(producer, topic, codec);
        }
    }

    /** Commits and aborts in turn. */
    private static void transact(String side, String topic, AtomicBoolean isStopped) throws Exception {
        try (var producer = producer(side, Map.of("transactional.id", topic, "compression.type", "snappy"))) {
            producer.initTransactions();
            do {
                producer.beginTransaction();
                send(producer, topic, "aborted");
                producer.abortTransaction();
                producer.beginTransaction();
                send(producer, topic, "committed");
                producer.commitTransaction();
                Thread.sleep(500);
            } while (!isStopped.get());
        }
    }

    /** Leaves a transaction open, and commits it at the stop. */
    private static AutoCloseable hold(String side, String topic) throws Exception {
        var producer = producer(side, Map.of("transactional.id", topic + "-open", "transaction.timeout.ms", 900_000));
        producer.initTransactions();
        producer.beginTransaction();
        send(producer, topic, "open");
        return () -> {
            producer.commitTransaction();
            producer.close();
        };
    }

    /** Sends a batch to each partition. Compaction keeps every third record, and the tombstone at the end. */
    private static void send(KafkaProducer<String, String> producer, String topic, String label) {
        for (var partition : producer.partitionsFor(topic)) {
            for (int i = 0; i < 10; i++) {
                String id = UUID.randomUUID().toString();
                var record = new ProducerRecord<>(topic, partition.partition(), i % 3 == 1 ? id : "same", i == 9 ? null : label + "-" + id);
                record.headers().add("label", label.getBytes());
                producer.send(record, (at, error) -> {
                    if (error != null) fail(error);
                });
            }
        }
        producer.flush();
    }

    /** Counts the values of ID.input through a repartition topic and a store, and writes each count to ID.output. */
    private static AutoCloseable count(String side, String id, String guarantee, String stateDirectory) {
        var config = config(side, Map.of("application.id", id, "state.dir", stateDirectory, "processing.guarantee", guarantee));
        config.putAll(Map.of("default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
        config.putAll(Map.of("commit.interval.ms", 500, "repartition.purge.interval.ms", 5000));
        // An instance does not leave its group when it stops.
        config.putAll(Map.of("statestore.cache.max.bytes", 0, "session.timeout.ms", 6000, "heartbeat.interval.ms", 1000));
        var builder = new StreamsBuilder();
        builder.<String, String>stream(id + ".input")
            .groupBy((key, value) -> value)
            .count()
            .toStream()
            .mapValues((word, count) -> word + "=" + count)
            .to(id + ".output");
        var streams = new KafkaStreams(builder.build(), config);
        streams.setUncaughtExceptionHandler(error -> {
            fail(error);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        return streams::close;
    }

    private static KafkaProducer<String, String> producer(String side, Map<String, Object> more) {
        return new KafkaProducer<>(config(side, more), new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String side, Map<String, Object> more) {
        var config = config(side, more);
        config.put("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private static Properties config(String side, Map<String, Object> more) {
        int at = arguments.indexOf(side);
        String login = "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";";
        var config = new Properties();
        config.putAll(Map.of("bootstrap.servers", arguments.get(at + 1), "security.protocol", "SASL_SSL"));
        config.putAll(Map.of("ssl.truststore.type", "PEM", "ssl.truststore.location", arguments.get(at + 2)));
        config.putAll(Map.of("sasl.mechanism", "SCRAM-SHA-512", "sasl.jaas.config", login.formatted(arguments.get(0), arguments.get(1))));
        config.putAll(more);
        return config;
    }

    private static void fail(Throwable error) {
        error.printStackTrace();
        emit("error", error.toString().replace('\n', ' '));
    }

    private static void emit(Object... words) {
        System.out.println(Arrays.stream(words).map(String::valueOf).collect(Collectors.joining("\t")));
    }
}

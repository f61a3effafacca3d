import java.io.FileReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/** Reads a topic in each way, and prints a line for each. Arguments: client.properties, the topic, its number of records. */
public class Reader {
  static final Properties base = new Properties();
  static final Duration POLL = Duration.ofMillis(200);

  public static void main(String[] args) throws Exception {
    base.load(new FileReader(args[0]));
    String topic = args[1];
    int count = Integer.parseInt(args[2]);
    for (String protocol : List.of("classic", "consumer")) {
      try (var consumer = new KafkaConsumer<>(with("group.id", "java-" + protocol, "group.protocol", protocol,
          "auto.offset.reset", "earliest", "enable.auto.commit", "false"), new StringDeserializer(), new StringDeserializer())) {
        if (protocol.equals("classic")) consumer.subscribe(Pattern.compile("shop-.*"));
        else consumer.subscribe(new SubscriptionPattern("^shop-.*"));
        var seen = new TreeSet<String>();
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        while (seen.size() < count) {
          var records = consumer.poll(POLL);
          records.forEach(record -> seen.add(record.topic() + ":" + record.value()));
          offsets.putAll(records.nextOffsets());
        }
        try (var producer = new KafkaProducer<>(with("transactional.id", "java"), new StringSerializer(), new StringSerializer())) {
          producer.initTransactions();
          producer.beginTransaction();
          producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
          producer.commitTransaction();
        }
        long committed = consumer.committed(offsets.keySet()).values().stream().mapToLong(OffsetAndMetadata::offset).sum();
        System.out.println(protocol + " " + seen + " committed " + committed);
      }
    }
    try (var consumer = new KafkaShareConsumer<>(with("group.id", "java-share"), new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      var seen = new TreeSet<String>();
      while (seen.size() < count) consumer.poll(POLL).forEach(record -> seen.add(record.topic() + ":" + record.value()));
      consumer.commitSync();
      System.out.println("share " + seen);
    }
    try (var admin = Admin.create(base);
        var producer = new KafkaProducer<>(base, new StringSerializer(), new StringSerializer())) {
      var description = admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
      var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
      var policy = admin.describeConfigs(List.of(resource)).all().get().get(resource).get("cleanup.policy").value();
      System.out.println("described " + description.name() + " " + description.partitions().size() + " " + policy);
      for (var change : List.of(producer.send(new ProducerRecord<>(topic, "forged")), admin.deleteTopics(List.of(topic)).all())) {
        try {
          System.out.println("changed " + change.get());
        } catch (ExecutionException error) {
          System.out.println(error.getCause().getClass().getSimpleName());
        }
      }
    }
  }

  static Properties with(String... pairs) {
    var properties = new Properties();
    properties.putAll(base);
    for (int at = 0; at < pairs.length; at += 2) properties.put(pairs[at], pairs[at + 1]);
    return properties;
  }
}

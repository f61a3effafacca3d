// Prints record batches as Kafka's Java client writes them: java Batches.java CODEC BATCH_BYTES COUNT KEYS SEED
// The values are JSON events of a shop, of about 230 bytes. BATCH_BYTES is the size before compression.
import java.io.BufferedOutputStream;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.Random;
import java.util.UUID;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

public class Batches {
  static final String[] TYPES = {"page_view", "add_to_cart", "purchase", "search"};
  static final String[] COUNTRIES = {"DE", "US", "FR", "BR", "JP"};

  static String event(Random random) {
    return "{\"id\":\"" + new UUID(random.nextLong(), random.nextLong())
        + "\",\"type\":\"" + TYPES[random.nextInt(TYPES.length)]
        + "\",\"user\":" + random.nextInt(1_000_000)
        + ",\"ts\":" + (1_800_000_000_000L + random.nextInt(100_000))
        + ",\"url\":\"https://shop.example/products/" + random.nextInt(5_000)
        + "\",\"country\":\"" + COUNTRIES[random.nextInt(COUNTRIES.length)]
        + "\",\"amount\":" + random.nextInt(20_000) / 100.0
        + ",\"agent\":\"Mozilla/5.0 (X11; Linux x86_64)\"}";
  }

  public static void main(String[] args) throws Exception {
    var compression = Compression.of(args[0]).build();
    int batchBytes = Integer.parseInt(args[1]), count = Integer.parseInt(args[2]), keys = Integer.parseInt(args[3]);
    var random = new Random(Long.parseLong(args[4]));
    try (var out = Channels.newChannel(new BufferedOutputStream(System.out))) {
      for (int batch = 0; batch < count; batch++) {
        var records = new ArrayList<SimpleRecord>();
        for (int bytes = 0; bytes < batchBytes; bytes += records.getLast().value().limit() + 20) {
          var key = "user-" + random.nextInt(keys);
          records.add(new SimpleRecord(System.currentTimeMillis(), key.getBytes(), event(random).getBytes()));
        }
        out.write(MemoryRecords.withRecords(compression, records.toArray(SimpleRecord[]::new)).buffer());
      }
    }
  }
}

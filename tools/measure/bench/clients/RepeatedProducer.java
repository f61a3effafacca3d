import java.io.BufferedReader;
import java.io.InputStreamReader;
import org.apache.kafka.tools.ProducerPerformance;

/** Runs kafka-producer-perf-test once for each line of arguments, so that its code stays compiled from one run to the next. */
public class RepeatedProducer {
  public static void main(String[] ignored) throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      ProducerPerformance.main(line.split(" "));
      System.out.println("end of run");
    }
  }
}

import java.util.function.Supplier;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

@SuppressWarnings("deprecation")
public class Start {
    public static void main(String[] args) {
        var image = DockerImageName.parse(args[0]);
        var asConfluent = image.asCompatibleSubstituteFor("confluentinc/cp-kafka");

        var apache = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"));
        start("apache", apache, apache::getBootstrapServers);
        var confluent = new ConfluentKafkaContainer(asConfluent);
        start("confluent", confluent, confluent::getBootstrapServers);
        var zooKeeper = new org.testcontainers.containers.KafkaContainer(asConfluent);
        start("deprecated-zookeeper", zooKeeper, zooKeeper::getBootstrapServers);
        var kraft = new org.testcontainers.containers.KafkaContainer(asConfluent).withKraft();
        start("deprecated-kraft", kraft, kraft::getBootstrapServers);

        // A shutdown hook would remove the containers.
        Runtime.getRuntime().halt(0);
    }

    private static void start(String variant, GenericContainer<?> container, Supplier<String> bootstrap) {
        container.start();
        System.out.println("started " + variant + " " + container.getContainerId() + " " + bootstrap.get());
    }
}

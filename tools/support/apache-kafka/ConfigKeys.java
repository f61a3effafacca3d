import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.DynamicConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints the definition of every configuration key of Apache Kafka, one a line, with tabs between the fields; "-" for an empty one. */
public class ConfigKeys {
  public static void main(String[] args) {
    System.out.println("# Apache Kafka " + AppInfoParser.getVersion());
    System.out.println("resource\tkey\ttype\tdefault\timportance\tmode\tvalid\tinternal");
    Map<String, ConfigDef.ConfigKey> broker = new TreeMap<>(DynamicConfig.Broker.configKeys());
    broker.putAll(AbstractKafkaConfig.CONFIG_DEF.configKeys());
    print("broker", broker);
    print("topic", LogConfig.configDefCopy().configKeys());
    print("group", GroupConfig.CONFIG_DEF.configKeys());
    print("client-metrics", ClientMetricsConfigs.configDef().configKeys());
  }

  static void print(String resource, Map<String, ConfigDef.ConfigKey> keys) {
    Map<String, String> modes = DynamicBrokerConfig.dynamicConfigUpdateModes();
    for (ConfigDef.ConfigKey key : new TreeMap<>(keys).values()) {
      String value = key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
      String mode = resource.equals("broker") ? modes.getOrDefault(key.name, "read-only") : "";
      String valid = key.validator == null ? "" : key.validator.toString().replaceAll("\\s+", " ");
      String[] fields = {resource, key.name, key.type.toString(), value == null ? "null" : value,
          key.importance.toString(), mode, valid, key.internalConfig ? "internal" : ""};
      for (int i = 0; i < fields.length; i++) if (fields[i].isEmpty()) fields[i] = "-";
      System.out.println(String.join("\t", fields));
    }
  }
}

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.apicurio.registry.resolver.client.*;
import io.apicurio.registry.serde.avro.*;
import io.apicurio.registry.serde.jsonschema.*;
import io.apicurio.registry.serde.protobuf.*;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.*;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/**
 * Apicurio's Java serializers in Confluent's wire format; Confluent's own are not on Maven Central. They speak Apicurio's API, so
 * `answer` translates their calls to Confluent's routes. ../job.ts describes input and output.
 */
public class Driver {
  static final ObjectMapper json = new ObjectMapper();
  static final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  static final RegistryClientFacade registry = (RegistryClientFacade) Proxy.newProxyInstance(
      Driver.class.getClassLoader(), new Class<?>[] {RegistryClientFacade.class}, (self, method, args) -> answer(method.getName(), args));
  static String url;
  static Descriptor order;

  /** In place of the class that protoc would generate. */
  public static class Order {
    public static DynamicMessage parseFrom(java.io.InputStream input) throws Exception {
      return DynamicMessage.parseFrom(order, input);
    }
  }

  public static void main(String[] args) throws Exception {
    JsonNode job = json.readTree(System.in);
    url = job.get("url").asText();
    var files = new ArrayList<FileDescriptor>();
    for (var file : FileDescriptorSet.parseFrom(job.get("descriptors").binaryValue()).getFileList()) {
      files.add(FileDescriptor.buildFrom(file, files.toArray(FileDescriptor[]::new)));
    }
    order = files.get(files.size() - 1).findMessageTypeByName("Order");
    for (JsonNode task : job.get("tasks")) {
      Object outcome;
      try {
        outcome = task.has("bytes") ? Map.of("value", json.readTree(read(task))) : Map.of("bytes", write(task));
      } catch (Exception error) {
        outcome = Map.of("error", error + ", from " + error.getCause());
      }
      System.out.write(json.writeValueAsBytes(outcome));
      System.out.println();
    }
  }

  static byte[] write(JsonNode task) throws Exception {
    JsonNode schema = task.get("schema"), value = task.get("value");
    switch (schema.get("schemaType").asText()) {
      case "AVRO":
        var parser = new Schema.Parser();
        parser.parse(version(schema.at("/references/0/subject").asText(), null).get("schema").asText());
        Schema type = parser.parse(schema.get("schema").asText());
        Object record = new GenericDatumReader<>(type).read(null, DecoderFactory.get().jsonDecoder(type, value.toString()));
        return serialize(new AvroKafkaSerializer<>(registry), task, record, true);
      case "JSON":
        ask(subject(task.get("topic").asText() + "-value") + "/versions", schema);
        return serialize(new JsonSchemaKafkaSerializer<>(registry), task, value, false);
      default:
        var message = DynamicMessage.newBuilder(order);
        JsonFormat.parser().merge(value.toString(), message);
        return serialize(new ProtobufKafkaSerializer<>(registry), task, message.build(), true);
    }
  }

  static String read(JsonNode task) throws Exception {
    return switch (task.at("/schema/schemaType").asText()) {
      case "AVRO" -> deserialize(new AvroKafkaDeserializer<>(registry), task).toString();
      case "JSON" -> deserialize(new JsonSchemaKafkaDeserializer<>(registry), task).toString();
      default -> JsonFormat.printer().print(deserialize(new ProtobufKafkaDeserializer<>(registry), task));
    };
  }

  static <T> byte[] serialize(Serializer<T> serializer, JsonNode task, T value, boolean registers) {
    serializer.configure(settings(registers), false);
    return serializer.serialize(task.get("topic").asText(), value);
  }

  static <T> T deserialize(Deserializer<T> deserializer, JsonNode task) throws Exception {
    var settings = settings(false);
    if (deserializer instanceof ProtobufKafkaDeserializer) settings.put("apicurio.registry.deserializer.value.return-class", Order.class);
    deserializer.configure(settings, false);
    return deserializer.deserialize(task.get("topic").asText(), task.get("bytes").binaryValue());
  }

  static Map<String, Object> settings(boolean registers) {
    return new HashMap<>(Map.of(
        "apicurio.registry.url", url,
        "apicurio.registry.auto-register", registers,
        "apicurio.registry.find-latest", !registers,
        "apicurio.registry.serde.send-type-ref", false,
        "apicurio.registry.serde.read-type-ref", false,
        "apicurio.registry.serde.send-indexes", true,
        "apicurio.registry.serde.read-indexes", true));
  }

  /** An artifact is a subject, and both of Apicurio's ids are the schema's id. */
  static Object answer(String method, Object[] args) throws Exception {
    return switch (method) {
      case "getSchemaByContentId", "getSchemaByGlobalId" -> ask("/schemas/ids/" + args[0], null).get("schema").asText();
      case "getReferencesByContentId", "getReferencesByGlobalId" -> references(ask("/schemas/ids/" + args[0], null));
      case "getSchemaByGAV" -> version(args[1], args[2]).get("schema").asText();
      case "getReferencesByGAV" -> references(version(args[1], args[2]));
      case "getVersionCoordinatesByGAV" -> coordinates(version(args[1], args[2]));
      case "createSchema" -> {
        var references = ((Set<?>) args[7]).stream().map(RegistryArtifactReference.class::cast)
            // Apicurio gives each import its earlier siblings as references, though it does not use them.
            .filter(each -> !args[0].equals("PROTOBUF") || args[6].toString().contains(each.getName()))
            .map(each -> Map.of("name", each.getName(), "subject", each.getArtifactId(), "version", Integer.valueOf(each.getVersion())));
        var schema = Map.of("schemaType", args[0], "schema", args[6], "references", references.toList());
        ask(subject(args[2]) + "/versions", schema);
        yield coordinates(ask(subject(args[2]), schema));
      }
      default -> throw new UnsupportedOperationException(method);
    };
  }

  static List<RegistryArtifactReference> references(JsonNode schema) {
    var all = new ArrayList<RegistryArtifactReference>();
    for (JsonNode each : schema.path("references")) {
      all.add(RegistryArtifactReference.builder()
          .name(each.get("name").asText()).artifactId(each.get("subject").asText()).version(each.get("version").asText()).build());
    }
    // Confluent's clients know Google's types. Apicurio needs a reference, to the subject that its serializer has registered.
    String timestamp = "google/protobuf/timestamp.proto";
    if (schema.get("schema").asText().contains(timestamp) && all.stream().noneMatch(each -> each.getName().equals(timestamp))) {
      all.add(RegistryArtifactReference.builder().name(timestamp).artifactId(timestamp).version("1").build());
    }
    return all;
  }

  static RegistryVersionCoordinates coordinates(JsonNode found) {
    long id = found.get("id").asLong();
    return RegistryVersionCoordinates.create(id, id, null, found.get("subject").asText(), found.get("version").asText());
  }

  static JsonNode version(Object subject, Object version) throws Exception {
    return ask(subject(subject) + "/versions/" + (String.valueOf(version).matches("\\d+") ? version : "latest"), null);
  }

  static String subject(Object name) {
    return "/subjects/" + URLEncoder.encode(name.toString(), StandardCharsets.UTF_8);
  }

  static JsonNode ask(String path, Object body) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url + path)).header("content-type", "application/json");
    if (body != null) request.POST(HttpRequest.BodyPublishers.ofString(json.writeValueAsString(body)));
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) throw new IllegalStateException(path + ": " + response.body());
    return json.readTree(response.body());
  }
}

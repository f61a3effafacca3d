// Writes what Avro's own library makes of schemas.txt: how it prints each schema, and which cannot read which.
//   javac -cp 'LIB/*' -d /tmp/goldens WriteGoldens.java && java -cp '/tmp/goldens:LIB/*' WriteGoldens
// LIB has avro 1.12.0 and what it needs.
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

public class WriteGoldens {
  public static void main(String[] args) throws Exception {
    List<String> printed = new ArrayList<>();
    List<Schema> schemas = new ArrayList<>();
    for (String text : Files.readAllLines(Path.of("schemas.txt"))) {
      try {
        Schema schema = new Schema.Parser(NameValidator.STRICT_VALIDATOR).parse(text);
        schemas.add(schema);
        printed.add(schema.toString());
      } catch (RuntimeException invalid) {
        printed.add("invalid");
      }
    }
    Files.write(Path.of("printed.txt"), printed);
    List<String> pairs = new ArrayList<>();
    for (int reader = 0; reader < schemas.size(); reader++) {
      for (int writer = 0; writer < schemas.size(); writer++) {
        try {
          var result = SchemaCompatibility.checkReaderWriterCompatibility(schemas.get(reader), schemas.get(writer));
          String kinds = result.getResult().getIncompatibilities().stream()
              .map(each -> each.getType() + each.getLocation()).sorted().distinct().collect(Collectors.joining(" "));
          if (!kinds.equals("TYPE_MISMATCH/")) pairs.add((reader + " " + writer + " " + kinds).trim());
        } catch (RuntimeException ambiguous) {
          // A field has two aliases that the writer knows both.
        }
      }
    }
    Files.write(Path.of("readable.txt"), pairs);
  }
}

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

/**
 * Whether Avro's Java library says the same as the tables of `pairs/`. By hand, with a JDK and Maven, in this folder:
 *
 *     mvn dependency:copy-dependencies -DoutputDirectory=/tmp/avro
 *     java -cp '/tmp/avro/*' AvroTables.java ../pairs
 */
public class AvroTables {
  private static final Pattern TEMPLATE = Pattern.compile("Schemas: `(.*)`");
  private static final Pattern PAIR = Pattern.compile("\\| `(.*?)` \\| `(.*?)` \\| (.*?) \\| (.*?) \\| .* \\|");
  private static final Pattern TEXT = Pattern.compile("\\| `(.*?)` \\| (?:`(.*)`|refused) \\|");
  private static int rows = 0;
  private static int differences = 0;

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    String template = "…";
    for (String line : Files.readAllLines(folder.resolve("avro.md"))) {
      for (MatchResult found : matches(TEMPLATE, line)) template = found.group(1);
      for (MatchResult cells : matches(PAIR, line)) {
        Schema old = parse(template.replace("…", cells.group(1)));
        Schema next = parse(template.replace("…", cells.group(2)));
        compare(line, cells.group(3), problems(next, old));
        compare(line, cells.group(4), problems(old, next));
      }
    }
    for (String line : Files.readAllLines(folder.resolve("avro-texts.md"))) {
      for (MatchResult cells : matches(TEXT, line)) compare(line, cells.group(2), print(cells.group(1)));
    }
    System.out.printf("%d cells, %d differences%n", rows, differences);
    if (rows == 0 || differences > 0) System.exit(1);
  }

  private static List<MatchResult> matches(Pattern pattern, String line) {
    return pattern.matcher(line).results().filter(it -> it.end() == line.length()).toList();
  }

  private static void compare(String line, String expected, String found) {
    rows++;
    if (found == null ? expected == null : found.equals(expected)) return;
    differences++;
    System.out.printf("%s%n  Avro says: %s%n", line, found);
  }

  private static Schema parse(String text) {
    return new Schema.Parser().parse(text);
  }

  private static String print(String text) {
    try {
      return parse(text).toString();
    } catch (RuntimeException refused) {
      return null;
    }
  }

  private static String problems(Schema reader, Schema writer) {
    var result = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getResult();
    String types = result.getIncompatibilities().stream().map(it -> it.getType().name()).collect(Collectors.joining(" "));
    return types.isEmpty() ? "yes" : types;
  }
}

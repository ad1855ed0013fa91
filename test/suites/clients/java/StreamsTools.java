// Kafka's own kafka-streams-groups, once for each line on standard input: the line has its arguments. If it begins with the
// class of kafka-streams-application-reset or kafka-dump-log, that tool runs instead.
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.tools.DumpLogSegments;
import org.apache.kafka.tools.StreamsResetter;
import org.apache.kafka.tools.streams.StreamsGroupCommand;

public final class StreamsTools {
    /** A tool wants to end the program. */
    static final class Exited extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static int execute(String[] words) throws Exception {
        String[] rest = Arrays.copyOfRange(words, 1, words.length);
        if (words[0].equals(StreamsResetter.class.getName())) return new StreamsResetter().execute(rest);
        if (!words[0].equals(DumpLogSegments.class.getName())) return StreamsGroupCommand.execute(words);
        DumpLogSegments.main(rest);
        return 0;
    }

    public static void main(String[] args) throws Exception {
        Exit.setExitProcedure((code, message) -> {
            throw new Exited();
        });
        var out = System.out;
        var lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            var printed = new ByteArrayOutputStream();
            System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
            int exitCode;
            try {
                exitCode = execute(line.split(" "));
            } catch (Exited exited) {
                exitCode = 1;
            }
            System.setOut(out);
            printed.toString(StandardCharsets.UTF_8).lines().forEach(text -> out.println("printed " + text));
            out.println("exited " + exitCode);
        }
    }
}

package odradek.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs {@code odradek start} as a child process that cannot outlive the JVM: the operating system closes the broker's
 * standard input when the JVM ends, even after SIGKILL. There is no shutdown hook, because it would race with the hook
 * in which Spring closes its Kafka clients.
 */
final class BrokerProcess {
    private static final int STARTUP_SECONDS_MAX = 120;
    private static final int LOG_LINES_MAX = 50;
    private static final List<String> START =
        List.of("start", "--testing", "--memory", "--json", "--with-stdin", "--log-level=warn");

    private final Process child;
    private final Deque<String> log = new ArrayDeque<>();
    private final Consumer<String> logListener;
    private final JsonElement addresses;

    BrokerProcess(List<String> options, Consumer<String> logListener) {
        this.logListener = logListener;
        List<String> command = new ArrayList<>(BundledRuntime.command());
        command.addAll(START);
        command.addAll(options);
        ProcessBuilder builder = new ProcessBuilder(command);
        // These variables are meant for the application under test, but would also configure the broker.
        builder.environment().keySet().removeIf(name -> name.startsWith("KAFKA_") || name.startsWith("CONNECT_"));
        try {
            child = builder.start();
        } catch (IOException error) {
            throw new OdradekException(error.getMessage(), error);
        }
        Thread logReader = new Thread(this::readLog, "odradek-log");
        logReader.setDaemon(true);
        logReader.start();
        try {
            addresses = readAddresses(logReader);
        } catch (RuntimeException error) {
            stop();
            throw error;
        }
        Thread outputReader = new Thread(this::discardOutput, "odradek-output");
        outputReader.setDaemon(true);
        outputReader.start();
    }

    /** Returns the line that {@code odradek start --json} has printed. */
    JsonElement addresses() {
        return addresses;
    }

    /** Returns the last warnings and errors that the broker has logged. */
    String log() {
        synchronized (log) {
            return String.join("\n", log);
        }
    }

    /** Kills the broker. All data is in memory, so a graceful shutdown would only take longer. */
    void stop() {
        child.destroyForcibly().onExit().join();
    }

    /** A connector may write to standard output, and would stall when the pipe is full. */
    private void discardOutput() {
        try {
            child.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException ignored) {
            // The broker has been stopped.
        }
    }

    private JsonElement readAddresses(Thread logReader) {
        var timer = CompletableFuture.runAsync(
            child::destroyForcibly, CompletableFuture.delayedExecutor(STARTUP_SECONDS_MAX, TimeUnit.SECONDS));
        try {
            // Gson's classes load here, while the broker starts, instead of afterwards.
            var parser = Json.GSON.getAdapter(JsonElement.class);
            String line = child.inputReader(UTF_8).readLine();
            if (line != null) {
                return parser.fromJson(line);
            }
            logReader.join();
            throw new OdradekException("the broker did not start (exit status " + child.waitFor() + "): " + log());
        } catch (IOException error) {
            throw new OdradekException("the broker did not start: " + log(), error);
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            throw new OdradekException("interrupted while the broker was starting", error);
        } finally {
            timer.cancel(false);
        }
    }

    private void readLog() {
        try (BufferedReader reader = child.errorReader(UTF_8)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                logListener.accept(line);
                synchronized (log) {
                    log.addLast(line);
                    if (log.size() > LOG_LINES_MAX) {
                        log.removeFirst();
                    }
                }
            }
        } catch (IOException closed) {
            // `stop` has closed the stream.
        }
    }
}

package odradek.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs {@code odradek host}, a child process that serves many brokers on one thread. The brokers of one test thread
 * share a host. Tests that run in parallel get further hosts, up to one for each processor.
 */
final class Host {
    private static final int RESPONSE_MS_MAX = 120_000;
    /** The hosts that take new brokers. Any other host ends with its last broker. Its lock also guards the creators. */
    private static final List<Host> CURRENT = new ArrayList<>();

    /** Test libraries can change the variables of a JVM, and these also select the executable. */
    private final Map<String, String> environment;
    /** The thread that has created each running broker. */
    private final List<Thread> creators = new ArrayList<>();
    private volatile BrokerProcess process;
    /** Matches the variables that apply to the whole process. Null before startup, and for an older executable. */
    private volatile Pattern processVariables;
    private boolean hasFailed;

    private Host(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Chooses the host of a new broker. {@link #release} must follow. */
    static Host acquire(Thread creator, Map<String, String> environment) {
        synchronized (CURRENT) {
            Host best = null;
            for (Host host : List.copyOf(CURRENT)) {
                if (!host.canServe(environment)) {
                    CURRENT.remove(host);
                    host.stopIfUnused();
                } else if (best == null || host.countOthers(creator) < best.countOthers(creator)) {
                    best = host;
                }
            }
            boolean hasRoom = CURRENT.size() < Runtime.getRuntime().availableProcessors();
            if (best == null || hasRoom && best.countOthers(creator) > 0) {
                best = new Host(environment);
                CURRENT.add(best);
            }
            best.creators.add(creator);
            return best;
        }
    }

    void release(Thread creator) {
        synchronized (CURRENT) {
            creators.remove(creator);
            stopIfUnused();
        }
    }

    /** Takes no further brokers if {@code error} shows that the host hangs. */
    void onError(IOException error) {
        if (error instanceof SocketTimeoutException) {
            TestBroker.warn("the host does not respond, and gets no further brokers");
            synchronized (CURRENT) {
                CURRENT.remove(this);
            }
        }
    }

    String log() {
        return process.log();
    }

    Socket requestBroker(List<String> options, Map<String, String> variables) throws IOException {
        JsonArray args = new JsonArray();
        options.forEach(args::add);
        JsonObject body = new JsonObject();
        body.add("args", args);
        start();
        // Only a host that has announced its process variables takes this field.
        if (processVariables != null && !variables.equals(environment)) {
            JsonObject env = new JsonObject();
            variables.forEach(env::addProperty);
            body.add("env", env);
        }
        return send("POST", "/brokers", body.toString());
    }

    /**
     * Sends a request with HTTP/1.0, whose response has no chunks and ends with the connection. An
     * {@code HttpURLConnection} cannot be closed while another thread reads it.
     */
    Socket send(String method, String path, String body) throws IOException {
        URI url = URI.create(Json.string(process.addresses(), "hostUrl"));
        Socket socket = new Socket(Proxy.NO_PROXY);
        try {
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), RESPONSE_MS_MAX);
            socket.setSoTimeout(RESPONSE_MS_MAX);
            String length = String.valueOf(body.getBytes(UTF_8).length);
            String request = String.join(
                "", method, " ", url.getPath(), path, " HTTP/1.0\r\nContent-Length: ", length, "\r\n\r\n", body);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return socket;
        } catch (IOException error) {
            socket.close();
            throw error;
        }
    }

    /** Starts the process at the first call, without the lock of all hosts, so that several can start at once. */
    private synchronized void start() throws IOException {
        if (process == null && !hasFailed) {
            try {
                process = BrokerProcess.host();
                String names = Json.string(process.addresses(), "processVariables");
                processVariables = names == null ? null : Pattern.compile(names, Pattern.CASE_INSENSITIVE);
            } catch (OdradekException error) {
                // An older executable has no such command.
                hasFailed = true;
                TestBroker.warn("the host failed, so each broker gets a process: " + error.getMessage());
            }
        }
        if (hasFailed) {
            throw new IOException("the host did not start");
        }
    }

    /** Only the variables of the whole process must be equal. A broker gets the others with its request. */
    private boolean canServe(Map<String, String> wanted) {
        if (process != null && !process.isRunning()) {
            return false;
        }
        return environment.equals(wanted)
            || processVariables != null && processPart(environment).equals(processPart(wanted));
    }

    private Map<String, String> processPart(Map<String, String> variables) {
        Map<String, String> part = new HashMap<>(variables);
        part.keySet().removeIf(processVariables.asPredicate().negate());
        return part;
    }

    private long countOthers(Thread creator) {
        return creators.stream().filter(other -> other != creator).count();
    }

    private void stopIfUnused() {
        if (creators.isEmpty() && !CURRENT.contains(this) && process != null) {
            process.stop();
        }
    }
}

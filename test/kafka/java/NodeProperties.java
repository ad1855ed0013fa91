package odradek.kafka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;

/** Translates the config of a test's server into the properties of an Odradek node. */
final class NodeProperties {
    /** Captures a listener's name, host and port. */
    static final Pattern LISTENER = Pattern.compile("([^,:\\s]+)://([^,]*):(-?\\d+)");

    private NodeProperties() {
    }

    static Properties of(OdradekNode node) throws Exception {
        Properties properties = new Properties();
        node.config().originals().forEach((key, value) -> {
            if (value != null && !key.startsWith("unstable.")) {
                properties.put(key, textOf(value));
            }
        });
        properties.put("odradek.strict", "true");
        // On a busy machine, the tests' timeout of 1.5 s makes a broker send a forwarded request twice.
        properties.put("controller.socket.timeout.ms", "30000");
        if (!properties.containsKey("log.dir")) {
            properties.putIfAbsent("log.dirs", node.config().metadataLogDir());
        }
        setAddresses(properties, node);
        replacePlugins(properties);
        return properties;
    }

    /** Tests ask for port 0, and read the bound port afterwards. A node must keep its ports when it restarts. */
    private static void setAddresses(Properties properties, OdradekNode node) throws Exception {
        properties.compute("listeners", (key, value) ->
            LISTENER.matcher((String) value).replaceAll(it -> withPort(it, "localhost", node)));
        properties.computeIfPresent("advertised.listeners", (key, value) -> LISTENER.matcher((String) value)
            .replaceAll(it -> it.group(3).equals("0") ? withPort(it, it.group(2), node) : it.group()));
        if (properties.getProperty("controller.quorum.voters", "").endsWith(":0")) {
            List<String> voters = new ArrayList<>();
            node.shared.controllerQuorumVotersFuture().get(Threads.TIMEOUT_S, TimeUnit.SECONDS)
                .forEach((id, address) -> voters.add(id + "@localhost:" + address.getPort()));
            properties.put("controller.quorum.voters", String.join(",", voters));
        }
    }

    private static String withPort(MatchResult listener, String host, OdradekNode node) {
        return listener.group(1) + "://" + host + ":" + node.port(listener.group(1));
    }

    /** Replaces the tests' Java plug-ins that have a built-in equivalent. */
    private static void replacePlugins(Properties properties) {
        if (properties.getProperty("metric.reporters", "").contains("Telemetry")) {
            properties.put("odradek.client.metrics", "true");
        }
        // These tests keep share state in memory. Odradek always stores it, so its topic must fit on one broker.
        if ("".equals(properties.getProperty("group.share.persister.class.name"))) {
            properties.put("share.coordinator.state.topic.replication.factor", "1");
            properties.put("share.coordinator.state.topic.min.isr", "1");
        }
        // This authorizer admits everyone except one user.
        if (properties.getProperty("authorizer.class.name", "").endsWith("CredentialsTest$TestStandardAuthorizer")) {
            properties.put("authorizer.class.name", StandardAuthorizer.class.getName());
            properties.put("super.users", "User:ANONYMOUS");
        }
    }

    private static String textOf(Object value) {
        if (value instanceof Password password) {
            return password.value();
        }
        if (value instanceof Class<?> type) {
            return type.getName();
        }
        if (value instanceof Collection<?> items) {
            return String.join(",", items.stream().map(NodeProperties::textOf).toList());
        }
        return value.toString();
    }
}

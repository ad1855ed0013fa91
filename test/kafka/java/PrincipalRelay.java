package odradek.kafka;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;

/**
 * Replaces a test's principal builder, which is a Java class and cannot run in Odradek. A relay takes the port of each
 * plaintext listener, and authenticates to the node by SASL as the principal that the builder returns.
 */
final class PrincipalRelay {
    private static final String PASSWORD = "relay";
    /** The principals of other nodes, which may have a builder of their own. */
    private static final Set<String> COMMON_USERS = Set.of("ANONYMOUS", "Unauthorized");

    private final List<ServerSocket> servers = new ArrayList<>();
    private final KafkaPrincipalBuilder builder;

    /** Starts relaying, and rewrites the node's properties for SASL on ports of its own. */
    PrincipalRelay(KafkaConfig config, Map<String, Integer> ports, Properties properties) throws Exception {
        Constructor<?> constructor =
            Class.forName((String) properties.remove("principal.builder.class")).getDeclaredConstructor();
        constructor.setAccessible(true);
        builder = (KafkaPrincipalBuilder) constructor.newInstance();
        Map<String, String> protocols = new LinkedHashMap<>();
        config.effectiveListenerSecurityProtocolMap().forEach((name, it) -> protocols.put(name.value(), it.name));
        List<String> listeners = new ArrayList<>();
        for (var listener : ports.entrySet()) {
            String name = listener.getKey();
            int nodePort = Ports.next();
            listeners.add(name + "://localhost:" + nodePort);
            protocols.put(name, "SASL_PLAINTEXT");
            String prefix = "listener.name." + name.toLowerCase(Locale.ROOT);
            properties.put(prefix + ".plain.sasl.jaas.config", jaasConfig(name));
            listen(listener.getValue(), nodePort, name);
        }
        properties.putIfAbsent("advertised.listeners", properties.get("listeners"));
        properties.put("listeners", String.join(",", listeners));
        properties.put("listener.security.protocol.map",
            String.join(",", protocols.entrySet().stream().map(it -> it.getKey() + ":" + it.getValue()).toList()));
        properties.remove("security.inter.broker.protocol");
        if (config.getList("process.roles").contains("broker")) {
            properties.put("inter.broker.listener.name", config.interBrokerListenerName().value());
        }
        for (String key : List.of("enabled.mechanisms", "mechanism.inter.broker.protocol",
            "mechanism.controller.protocol")) {
            properties.put("sasl." + key, "PLAIN");
        }
    }

    void close() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
    }

    private String userOf(String listener) {
        return builder.build(new PlaintextAuthenticationContext(InetAddress.getLoopbackAddress(), listener)).getName();
    }

    private String jaasConfig(String listener) {
        Set<String> users = new TreeSet<>(COMMON_USERS);
        users.add(userOf(listener));
        StringBuilder text = new StringBuilder("org.apache.kafka.common.security.plain.PlainLoginModule required");
        text.append(" username=ANONYMOUS password=" + PASSWORD);
        users.forEach(user -> text.append(" user_" + user + "=" + PASSWORD));
        return text + ";";
    }

    private void listen(int port, int nodePort, String listener) throws IOException {
        ServerSocket server = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        servers.add(server);
        Threads.daemon(() -> {
            while (true) {
                Socket client = server.accept();
                Threads.daemon(() -> relay(client, nodePort, userOf(listener)));
            }
        });
    }

    private static void relay(Socket client, int nodePort, String user) throws IOException {
        try (client; Socket node = new Socket("127.0.0.1", nodePort)) {
            client.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            authenticate(node, user);
            Threads.daemon(() -> {
                try (client) {
                    node.getInputStream().transferTo(client.getOutputStream());
                }
            });
            while (true) {
                ByteBuffer request = Wire.readFrame(client);
                short apiKey = request.getShort(0);
                // Other nodes use SASL themselves. The relay accepts it, because it has authenticated already.
                if (apiKey == ApiKeys.SASL_HANDSHAKE.id) {
                    respond(client, request, new SaslHandshakeResponseData().setMechanisms(List.of("PLAIN")));
                } else if (apiKey == ApiKeys.SASL_AUTHENTICATE.id) {
                    respond(client, request, new SaslAuthenticateResponseData());
                } else {
                    Wire.writeFrame(node, request);
                }
            }
        }
    }

    private static void authenticate(Socket node, String user) throws IOException {
        var handshake = new SaslHandshakeRequestData().setMechanism("PLAIN");
        Wire.request(node, new SaslHandshakeRequest.Builder(handshake).build());
        byte[] token = ("\0" + user + "\0" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        var authentication = new SaslAuthenticateRequestData().setAuthBytes(token);
        Wire.request(node, new SaslAuthenticateRequest.Builder(authentication).build());
    }

    private static void respond(Socket client, ByteBuffer request, ApiMessage body) throws IOException {
        RequestHeader header = RequestHeader.parse(request);
        ResponseHeader reply = header.toResponseHeader();
        Wire.writeFrame(client, RequestUtils.serialize(reply.data(), reply.headerVersion(), body, header.apiVersion()));
    }
}

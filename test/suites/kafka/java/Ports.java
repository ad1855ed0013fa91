package odradek.kafka;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.security.Permission;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Hands out the loopback ports that worker.js has reserved, and refuses connections to every other address. */
public final class Ports {
    private static final String[] RESERVED = System.getProperty("harness.ports").split(",");
    private static final Set<Integer> HANDED_OUT = ConcurrentHashMap.newKeySet();
    private static int cursor;

    private Ports() {
    }

    public static synchronized int next() {
        for (int tried = 0; tried < RESERVED.length; tried++) {
            int port = Integer.parseInt(RESERVED[cursor++ % RESERVED.length]);
            if (isFree(port)) {
                HANDED_OUT.add(port);
                NodeHost.allow(port);
                return port;
            }
            HANDED_OUT.remove(port);
        }
        throw new IllegalStateException("all ports of this worker are in use");
    }

    public static Seq<Integer> next(int count) {
        return CollectionConverters.asScala(Stream.generate(Ports::next).limit(count).toList()).toSeq();
    }

    /** Returns the address that a server binds in place of the one that it asked for. */
    public static InetSocketAddress addressFor(InetSocketAddress wanted) {
        return new InetSocketAddress("127.0.0.1", portFor(wanted.getPort()));
    }

    public static int portFor(int wanted) {
        if (wanted != 0 && !HANDED_OUT.contains(wanted)) {
            throw new SecurityException("the harness refuses to listen on the fixed port " + wanted);
        }
        return wanted == 0 ? next() : wanted;
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    @SuppressWarnings("removal")
    static void guardConnections() {
        System.setSecurityManager(new SecurityManager() {
            @Override
            public void checkPermission(Permission permission) {
            }

            @Override
            public void checkPermission(Permission permission, Object context) {
            }

            @Override
            public void checkConnect(String host, int port, Object context) {
                checkConnect(host, port);
            }

            @Override
            public void checkConnect(String host, int port) {
                // Port -1 is a name lookup, which reads only the suite's hosts file.
                boolean isLoopback = host.equals("127.0.0.1") || host.equals("localhost");
                if (port != -1 && !(isLoopback && HANDED_OUT.contains(port))) {
                    throw new SecurityException("the harness refuses connections to " + host + ":" + port);
                }
            }
        });
    }
}

package odradek.junit.springkafka;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import odradek.junit.ClusterBroker;
import odradek.junit.TestBroker;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.InvocationHandler;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Implements the methods of Spring Kafka's embedded brokers that start, stop or expose Apache Kafka. All other methods,
 * such as {@code addTopics} and {@code consumeFromAnEmbeddedTopic}, stay Spring's own.
 *
 * <p>The adapter uses reflection, because {@code EmbeddedKafkaBroker} is a class up to Spring Kafka 3.0 and an
 * interface since 3.1. It is public only for the classes that {@code odradek-spring} rewrites: do not call it.
 */
public final class EmbeddedKafkaAdapter {
    private static final String KRAFT_TYPE = "org.springframework.kafka.test.EmbeddedKafkaKraftBroker";
    private static final Set<String> KRAFT_METHODS =
        Set.of("afterPropertiesSet", "destroy", "getBrokersAsString", "getCluster");
    private static final Set<String> ZOOKEEPER_METHODS = Set.of(
        "afterPropertiesSet", "destroy", "getBrokerAddress", "bounce", "restart",
        "getKafkaServer", "getKafkaServers", "getZookeeper", "getZooKeeperClient", "getZkPort");

    private static final String BROKERS_PROPERTY = "spring.embedded.kafka.brokers";
    private static final String ZOOKEEPER_PROPERTY = "spring.embedded.zookeeper.connect";
    /** Old configurations pass this address on without using it. A client that does use it fails with this name. */
    private static final String NO_ZOOKEEPER = "odradek-has-no-zookeeper.invalid:2181";

    /** The running broker of each of Spring's objects. */
    private static final Map<Object, TestBroker> RUNNING = Collections.synchronizedMap(new WeakHashMap<>());

    private final Object embedded;
    /** The class of Spring Kafka that declares the fields. {@code embedded} may be an instance of a subclass. */
    private final Class<?> springClass;
    private final boolean isKraft;

    private EmbeddedKafkaAdapter(Object embedded) {
        this.embedded = embedded;
        Class<?> type = embedded.getClass();
        while (type.getSuperclass() != Object.class) {
            type = type.getSuperclass();
        }
        this.springClass = type;
        this.isKraft = type.getName().equals(KRAFT_TYPE);
    }

    /** Returns whether {@link #invoke} implements this method of one of Spring's broker classes. */
    public static boolean replaces(String className, String method) {
        return (className.equals(KRAFT_TYPE) ? KRAFT_METHODS : ZOOKEEPER_METHODS).contains(method);
    }

    /** Runs a method of Spring's object {@code embedded}, and returns its result. */
    public static Object invoke(Object embedded, String method, Object[] arguments) {
        var adapter = new EmbeddedKafkaAdapter(embedded);
        synchronized (embedded) {
            switch (method) {
                case "afterPropertiesSet" -> adapter.start();
                case "destroy" -> adapter.stop();
                case "bounce" -> adapter.bounce(arguments[0]);
                case "restart" -> adapter.broker((int) arguments[0]).restart();
                case "getBrokerAddress" -> {
                    return adapter.addresses().get((int) arguments[0]);
                }
                case "getBrokersAsString" -> {
                    return Arrays.stream(adapter.running().ports())
                        .mapToObj(port -> "localhost:" + port)
                        .collect(Collectors.joining(","));
                }
                default -> throw new UnsupportedOperationException(method + "() needs Apache Kafka in this JVM, but "
                    + "the embedded broker is Odradek: run this test with -Dodradek.spring.enabled=false");
            }
            return null;
        }
    }

    /** Returns an {@code EmbeddedKafkaBroker} for a running broker. It does not need {@code odradek-spring}. */
    static Object wrap(Class<?> brokerType, TestBroker broker, int partitions, String[] topics) {
        boolean isKraft = brokerType.isInterface();
        Class<?> type = isKraft ? ClassUtils.resolveClassName(KRAFT_TYPE, brokerType.getClassLoader()) : brokerType;
        int count = broker.ports().length;
        Object[] arguments =
            isKraft ? new Object[] {count, partitions, topics} : new Object[] {count, true, partitions, topics};
        Class<?>[] parameters = isKraft
            ? new Class<?>[] {int.class, int.class, String[].class}
            : new Class<?>[] {int.class, boolean.class, int.class, String[].class};
        Enhancer subclass = new Enhancer();
        subclass.setSuperclass(type);
        InvocationHandler handler = (self, method, values) -> invoke(self, method.getName(), values);
        subclass.setCallbacks(new Callback[] {NoOp.INSTANCE, handler});
        subclass.setCallbackFilter(method -> replaces(type.getName(), method.getName()) ? 1 : 0);
        Object embedded = subclass.create(parameters, arguments);
        new EmbeddedKafkaAdapter(embedded).attach(broker);
        return embedded;
    }

    /** Spring starts the broker of an annotation twice: at once, and again as a bean. */
    private void start() {
        if (RUNNING.containsKey(embedded)) {
            return;
        }
        var settings = new EmbeddedKafkaSettings(
            isKraft,
            (int[]) get("kafkaPorts"),
            (int) get("partitionsPerTopic"),
            isKraft || (boolean) get("controlledShutdown"),
            (Map<?, ?>) get("brokerProperties"));
        attach(settings.toOptions(EmbeddedKafkaAdapter::log).start());
        try {
            Set<?> topics = (Set<?>) get("topics");
            if (!topics.isEmpty()) {
                ReflectionUtils.invokeMethod(method("createKafkaTopics", Set.class), embedded, topics);
            }
        } catch (RuntimeException error) {
            stop();
            throw error;
        }
        String servers = (String) ReflectionUtils.invokeMethod(method("getBrokersAsString"), embedded);
        System.setProperty(BROKERS_PROPERTY, servers);
        System.setProperty(brokerListProperty(), servers);
        if (!isKraft) {
            System.setProperty(ZOOKEEPER_PROPERTY, NO_ZOOKEEPER);
        }
        log("the embedded Kafka broker at " + servers + " is Odradek (-Dodradek.spring.enabled=false turns it off)");
    }

    private void attach(TestBroker broker) {
        RUNNING.put(embedded, broker);
        if (!isKraft) {
            set("kafkaPorts", broker.ports());
            set("zkConnect", NO_ZOOKEEPER);
        }
        // `addTopics` checks that this field is set. Only the replaced methods use its value.
        set(serverField(), new SpringObjenesis().newInstance(field(serverField()).getType()));
    }

    private void stop() {
        TestBroker broker = RUNNING.remove(embedded);
        if (broker == null) {
            return;
        }
        broker.close();
        set(serverField(), null);
        // Spring's KRaft broker leaves its system properties set.
        if (!isKraft) {
            set("zkConnect", null);
            Stream.of(BROKERS_PROPERTY, ZOOKEEPER_PROPERTY, brokerListProperty()).forEach(System::clearProperty);
        }
    }

    private void bounce(Object address) {
        int index = addresses().indexOf(address);
        if (index < 0) {
            throw new IllegalArgumentException("no broker at " + address + ": expected one of " + addresses());
        }
        broker(index).stop();
    }

    /** Spring counts brokers from 0, whereas the node ids of {@code @EmbeddedOdradek} start at 1. */
    private ClusterBroker broker(int index) {
        return running().broker(running().nodeIds()[index]);
    }

    private List<Object> addresses() {
        return List.of((Object[]) ReflectionUtils.invokeMethod(method("getBrokerAddresses"), embedded));
    }

    private TestBroker running() {
        TestBroker broker = RUNNING.get(embedded);
        if (broker == null) {
            throw new IllegalStateException("the embedded Kafka broker is not running");
        }
        return broker;
    }

    private String brokerListProperty() {
        String name = (String) get("brokerListProperty");
        return name != null ? name : System.getProperty(BROKERS_PROPERTY + ".property", BROKERS_PROPERTY);
    }

    private String serverField() {
        return isKraft ? "cluster" : "zookeeper";
    }

    private Object get(String name) {
        return ReflectionUtils.getField(field(name), embedded);
    }

    private void set(String name, Object value) {
        ReflectionUtils.setField(field(name), embedded, value);
    }

    private Field field(String name) {
        return accessible(ReflectionUtils.findField(springClass, name), name);
    }

    private Method method(String name, Class<?>... parameters) {
        return accessible(ReflectionUtils.findMethod(springClass, name, parameters), name);
    }

    private <T extends AccessibleObject> T accessible(T member, String name) {
        if (member == null) {
            throw new IllegalStateException("unsupported version of Spring Kafka: " + springClass.getName()
                + " has no member " + name + ". Run the tests with -Dodradek.spring.enabled=false");
        }
        member.setAccessible(true);
        return member;
    }

    /** Writes to standard error, because a broker starts before the application has configured its logging. */
    private static void log(String line) {
        System.err.println("odradek: " + line);
    }
}

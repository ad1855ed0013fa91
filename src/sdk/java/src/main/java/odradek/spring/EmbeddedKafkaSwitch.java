package odradek.spring;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;

/**
 * Makes Spring Kafka's embedded brokers start Odradek instead of Apache Kafka.
 *
 * <p>Spring Kafka has no extension point for its broker: the annotation, the global broker and the JUnit 4 rule all
 * call a constructor. The switch therefore defines rewritten broker classes before anything loads the originals. Unlike
 * classes of the same name in this jar, that works in any order of the class path and keeps the rest of each version's
 * own code.
 */
public final class EmbeddedKafkaSwitch {
    private static final String ENABLED_PROPERTY = "odradek.spring.enabled";
    private static final String PACKAGE = "org.springframework.kafka.test.";
    private static final String BROKER = PACKAGE + "EmbeddedKafkaBroker";
    private static final String KRAFT_BROKER = PACKAGE + "EmbeddedKafkaKraftBroker";
    private static final String ZOOKEEPER_BROKER = PACKAGE + "EmbeddedKafkaZKBroker";
    private static final ClassLoader LOADER = EmbeddedKafkaSwitch.class.getClassLoader();

    private static boolean isDecided;

    private EmbeddedKafkaSwitch() {
    }

    /** The entry point of {@code -javaagent}, for a test runner that uses neither the JUnit Platform nor Spring's. */
    public static void premain(String arguments) {
        install();
    }

    /** Replaces the broker classes. Only the first call that succeeds has an effect. */
    static synchronized void install() {
        if (isDecided || !exists(BROKER)) {
            return;
        }
        if (!isEnabled()) {
            log("the embedded Kafka broker is Apache Kafka, because " + ENABLED_PROPERTY + " is false");
        } else if (!exists("odradek.junit.springkafka.EmbeddedKafkaAdapter")) {
            throw new IllegalStateException("odradek-spring needs odradek-junit-VERSION-PLATFORM.jar of the same "
                + "version on the test class path");
        } else if (!exists(KRAFT_BROKER)) {
            // Up to Spring Kafka 3.0, EmbeddedKafkaBroker is a class, and the only top-level one in its package.
            replace(BROKER, BROKER + "$EmbeddedZookeeper");
        } else {
            replace(KRAFT_BROKER, BROKER);
            if (exists(ZOOKEEPER_BROKER)) {
                replace(ZOOKEEPER_BROKER, BROKER);
            }
        }
        isDecided = true;
    }

    private static boolean isEnabled() {
        String value = System.getProperty(ENABLED_PROPERTY, "true").strip();
        if (!value.matches("(?i)true|false")) {
            throw new IllegalArgumentException(
                "invalid " + ENABLED_PROPERTY + " \"" + value + "\": expected true or false");
        }
        return Boolean.parseBoolean(value);
    }

    /** Defines the rewritten class. Java allows that only through {@code neighbor}, a class of the same package. */
    private static void replace(String className, String neighbor) {
        try (InputStream original = LOADER.getResourceAsStream(pathOf(className))) {
            MethodHandles.privateLookupIn(Class.forName(neighbor, false, LOADER), MethodHandles.lookup())
                .defineClass(BrokerClassRewriter.rewrite(className, original.readAllBytes()));
        } catch (IOException | ReflectiveOperationException error) {
            throw new IllegalStateException("cannot replace " + className, error);
        } catch (LinkageError error) {
            // Only a duplicate definition has no subclass of its own. Tests that use no broker must still run.
            log(error.getClass() == LinkageError.class
                ? className + " starts Apache Kafka, because it was loaded before Odradek could replace it: "
                    + "run the tests with -javaagent:" + jarPath()
                : "cannot replace " + className + ": " + error);
        }
    }

    private static String jarPath() {
        return EmbeddedKafkaSwitch.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    }

    /** Looks for a class without loading it. */
    private static boolean exists(String className) {
        return LOADER.getResource(pathOf(className)) != null;
    }

    private static String pathOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    private static void log(String line) {
        System.err.println("odradek: " + line);
    }
}

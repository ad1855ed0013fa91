package odradek.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Provides a {@link TestBroker} to a test class. Test methods, lifecycle methods and constructors can take it as a
 * parameter. A failed test prints {@link TestBroker#report()}, and faults are removed after each test.
 *
 * <pre>{@code
 * @EmbeddedOdradek(topics = "orders")
 * class OrdersTest {
 *     @Test
 *     void anOrderIsStored(TestBroker kafka) {
 *         new Shop(kafka.bootstrapServers()).order("coffee");
 *         assertEquals("coffee", kafka.records("orders", 1).get(0).value());
 *     }
 * }
 * }</pre>
 *
 * <p>In a Spring test, this annotation replaces {@code @EmbeddedKafka}. The broker is then a bean that lives as long as
 * the application context, so test classes that share a cached context also share the broker. Otherwise the broker
 * stops after the last test of the class. If spring-kafka-test is on the class path, a Spring test also gets an
 * {@code EmbeddedKafkaBroker} bean.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(OdradekExtension.class)
public @interface EmbeddedOdradek {
    /** The topics to create. In a Spring test, they may contain placeholders such as {@code ${app.topic}}. */
    String[] topics() default {};

    /** The number of partitions of new topics ({@code num.partitions}). The default is that of Spring. */
    int partitions() default 2;

    /** The number of brokers. */
    int count() default 1;

    /** The client port of each broker. 0 picks a free port, which is the default. */
    int[] ports() default {};

    /** Turns on strict mode: the broker behaves as Apache Kafka does wherever a client can see a difference. */
    boolean strict() default false;

    /** Shortens the waits for rebalances and pending fetches, also in strict mode. */
    boolean shortWaits() default false;

    /** Offers clients only the APIs and features of an Apache Kafka release, such as {@code "3.6"}. */
    String kafkaVersion() default "";

    /** Broker configs in the form {@code key=value}. In a Spring test, they may contain placeholders. */
    String[] brokerProperties() default {};

    /**
     * One more Spring property to set to the bootstrap servers. {@code spring.kafka.bootstrap-servers} and
     * {@code spring.embedded.kafka.brokers} are always set.
     */
    String bootstrapServersProperty() default "";

    /** Starts the schema registry. In a Spring test, sets {@code spring.kafka.properties.schema.registry.url}. */
    boolean schemaRegistry() default false;

    /** Starts the REST proxy, at {@link TestBroker#restUrl()}. */
    boolean rest() default false;

    /** Serves the web console at {@link TestBroker#adminUrl()}. */
    boolean console() default false;

    /**
     * Users in the form {@code name:password}. Clients must then authenticate with SASL. In a Spring test, they may
     * contain placeholders, and {@code spring.kafka.properties} gets the settings of the first user.
     */
    String[] users() default {};

    /** Requires TLS, with a generated CA. In a Spring test, {@code spring.kafka.properties} gets its truststore. */
    boolean tls() default false;

    /** Starts Kafka Connect. {@link TestBroker#connector} creates connectors in it. */
    boolean connect() default false;

    /** Gives the broker a process of its own. By default, brokers share a process, in which they start much faster. */
    boolean ownProcess() default false;

    /** A directory that {@link Snapshot#save} has written, to start from. */
    String snapshot() default "";

    /** The timeout of all waits, at most 60. */
    int timeoutSeconds() default BrokerOptions.DEFAULT_TIMEOUT_SECONDS;
}

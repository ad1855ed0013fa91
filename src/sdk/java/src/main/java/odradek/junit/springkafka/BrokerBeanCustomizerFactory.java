package odradek.junit.springkafka;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.TestBroker;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Offers the broker of {@link EmbeddedOdradek} as an {@code EmbeddedKafkaBroker} bean, if spring-kafka-test is on the
 * class path. Spring finds this class in {@code META-INF/spring.factories}.
 */
final class BrokerBeanCustomizerFactory implements ContextCustomizerFactory {
    private static final String BROKER_TYPE = "org.springframework.kafka.test.EmbeddedKafkaBroker";
    /** The name under which Spring Kafka registers its broker. */
    private static final String NAME = "embeddedKafka";

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> configs) {
        EmbeddedOdradek annotation = TestContextAnnotationUtils.findMergedAnnotation(testClass, EmbeddedOdradek.class);
        ClassLoader loader = testClass.getClassLoader();
        return annotation != null && ClassUtils.isPresent(BROKER_TYPE, loader)
            ? new Customizer(annotation, ClassUtils.resolveClassName(BROKER_TYPE, loader))
            : null;
    }

    private record Customizer(EmbeddedOdradek annotation, Class<?> type) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration config) {
            String[] topics = Arrays.stream(annotation.topics())
                .map(context.getEnvironment()::resolveRequiredPlaceholders)
                .toArray(String[]::new);
            // A post-processor sees all bean definitions, and so whether the test has a broker of its own.
            context.addBeanFactoryPostProcessor(beans -> {
                if (!beans.containsBean(NAME) && beans.getBeanNamesForType(type, true, false).length == 0) {
                    beans.registerSingleton(NAME, new LazyBean(type, () -> EmbeddedKafkaAdapter.wrap(
                        type, beans.getBean(TestBroker.class), annotation.partitions(), topics)));
                }
            });
        }
    }

    /** Creates the bean on first use. Spring does not destroy a factory's product, which would stop the broker. */
    private record LazyBean(Class<?> type, Supplier<Object> supplier) implements FactoryBean<Object> {
        @Override
        public Object getObject() {
            return supplier.get();
        }

        @Override
        public Class<?> getObjectType() {
            return type;
        }
    }
}

package odradek.spring;

import java.util.List;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;

/**
 * Installs the switch for Spring tests that run without the JUnit Platform, as with JUnit 4 or TestNG. Spring finds
 * this class in {@code META-INF/spring.factories}, and calls every factory before it runs any customizer.
 */
final class SpringTestHook implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> configs) {
        EmbeddedKafkaSwitch.install();
        return null;
    }
}

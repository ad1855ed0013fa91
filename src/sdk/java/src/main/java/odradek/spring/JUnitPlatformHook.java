package odradek.spring;

import org.junit.platform.launcher.TestExecutionListener;

/**
 * Installs the switch when the JUnit Platform creates its launcher, which is before it discovers any test. JUnit finds
 * this class in {@code META-INF/services}. A {@code LauncherSessionListener} would not do: Spring Boot up to 3.0 uses
 * Surefire 2.22, whose launcher is older than that interface.
 */
public final class JUnitPlatformHook implements TestExecutionListener {
    public JUnitPlatformHook() {
        EmbeddedKafkaSwitch.install();
    }
}

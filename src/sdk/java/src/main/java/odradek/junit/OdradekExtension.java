package odradek.junit;

import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/** The JUnit extension behind {@link EmbeddedOdradek}. It loads no Spring class unless the test uses Spring. */
final class OdradekExtension implements ParameterResolver, BeforeEachCallback, AfterEachCallback, AfterAllCallback,
    TestExecutionExceptionHandler, LifecycleMethodExecutionExceptionHandler {

    private static final Namespace NAMESPACE = Namespace.create(OdradekExtension.class);
    private static final String SPRING_EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";
    /** The key of the current test's broker. Asking Spring after a test could reload a dirty context. */
    private static final String CURRENT = "current";

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        // JUnit fails if two extensions offer the same parameter.
        return parameter.getParameter().getType() == TestBroker.class
            && !(usesSpring(context) && SpringCustomizerFactory.isAutowired(parameter, context));
    }

    @Override
    public TestBroker resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return broker(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        context.getStore(NAMESPACE).put(CURRENT, new Held(broker(context)));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Held current = context.getStore(NAMESPACE).get(CURRENT, Held.class);
        // Concurrent tests would remove each other's faults.
        if (current == null || context.getExecutionMode() == ExecutionMode.CONCURRENT) {
            return;
        }
        try {
            current.broker().faults().clear();
        } catch (OdradekException stopped) {
            // A test may stop the broker on purpose, for example with a disk fault.
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Held own = context.getStore(NAMESPACE).remove(context.getRequiredTestClass(), Held.class);
        if (own != null) {
            own.broker().close();
        }
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        Held current = context.getStore(NAMESPACE).get(CURRENT, Held.class);
        if (current != null && !(failure instanceof TestAbortedException)) {
            TestBroker broker = current.broker();
            // The exception of a wait has its own possible causes.
            String report = broker.report(includesWait(failure, new HashSet<>()));
            System.err.println(broker + " when " + context.getDisplayName() + " failed:\n" + report);
        }
        throw failure;
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        handleTestExecutionException(context, failure);
    }

    /** Returns whether the stack trace of a failure shows a failed wait. Causes can form a cycle. */
    private static boolean includesWait(Throwable failure, Set<Throwable> seen) {
        if (failure == null || !seen.add(failure)) {
            return false;
        }
        return failure instanceof WaitException
            || includesWait(failure.getCause(), seen)
            || Stream.of(failure.getSuppressed()).anyMatch(suppressed -> includesWait(suppressed, seen));
    }

    /** Returns the broker of the innermost annotated class, and starts it on first use. */
    private static TestBroker broker(ExtensionContext context) {
        if (usesSpring(context)) {
            return SpringCustomizerFactory.broker(context);
        }
        for (ExtensionContext owner = context;; owner = owner.getParent().orElseThrow()) {
            var annotation = AnnotationSupport.findAnnotation(owner.getElement(), EmbeddedOdradek.class);
            // Each invocation of a @ParameterizedClass has a context for the class, but afterAll gets their parent.
            boolean isInvocation = owner.getParent().flatMap(ExtensionContext::getElement).equals(owner.getElement());
            if (annotation.isPresent() && !isInvocation) {
                return owner.getStore(NAMESPACE).getOrComputeIfAbsent(
                    owner.getRequiredTestClass(),
                    key -> new Held(BrokerOptions.of(annotation.get(), UnaryOperator.identity()).start()),
                    Held.class).broker();
            }
        }
    }

    private static boolean usesSpring(ExtensionContext context) {
        for (ExtendWith with : AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class)) {
            for (Class<?> extension : with.value()) {
                if (extension.getName().equals(SPRING_EXTENSION)) {
                    return true;
                }
            }
        }
        return context.getParent().map(OdradekExtension::usesSpring).orElse(false);
    }

    /** Hides a broker from JUnit, which since 5.13 closes every {@code AutoCloseable} in a store. */
    private record Held(TestBroker broker) {
    }
}

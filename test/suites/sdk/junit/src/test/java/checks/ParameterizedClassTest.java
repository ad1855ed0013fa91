package checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashSet;
import java.util.Set;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.OdradekException;
import odradek.junit.TestBroker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** All invocations of a parameterized class share one broker, which stops after the class. */
class ParameterizedClassTest {
    private static final Set<TestBroker> BROKERS = new HashSet<>();

    @AfterAll
    static void theOnlyBrokerHasStopped() {
        assertThat(BROKERS).hasSize(1);
        assertThatThrownBy(() -> BROKERS.iterator().next().records("orders")).isInstanceOf(OdradekException.class);
    }

    @Nested
    @EmbeddedOdradek(timeoutSeconds = 60)
    @ParameterizedClass
    @ValueSource(strings = {"a", "b", "c"})
    class Invocations {
        @Parameter
        String value;

        @Test
        void produces(TestBroker kafka) {
            BROKERS.add(kafka);
            kafka.produce("orders", value);
        }
    }
}

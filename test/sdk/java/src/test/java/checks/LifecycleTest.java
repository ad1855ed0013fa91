package checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import odradek.junit.ActiveFault;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.Fault;
import odradek.junit.TestBroker;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** JUnit runs the tests of a class before those of its nested classes. */
@EmbeddedOdradek
class LifecycleTest {
    static TestBroker outer;
    static TestBroker inner;
    static ActiveFault fault;

    @Test
    void aTestAddsAFault(TestBroker kafka) {
        outer = kafka;
        fault = kafka.faults().add(Fault.on("Fetch").closeConnection());
        assertThat(fault.hits()).isZero();
    }

    @AfterAll
    static void onlyTheNestedBrokerHasStopped() {
        assertThat(inner.report()).contains("does not respond");
        assertThat(outer.report()).contains("Clients have sent nothing");
    }

    @Nested
    class WithoutAnnotation {
        @Test
        void sharesTheBrokerButNotTheFault(TestBroker kafka) {
            assertThat(kafka).isSameAs(outer);
            assertThatThrownBy(fault::hits).hasMessageContaining("no fault");
        }
    }

    @Nested
    @EmbeddedOdradek
    class WithAnnotation {
        @Test
        void hasItsOwnBroker(TestBroker kafka) {
            inner = kafka;
            assertThat(kafka.bootstrapServers()).isNotEqualTo(outer.bootstrapServers());
        }
    }
}

package checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import odradek.junit.ActiveFault;
import odradek.junit.EmbeddedOdradek;
import odradek.junit.Fault;
import odradek.junit.TestBroker;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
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

    @Test
    void portsMustMatchTheBrokers() {
        assertThatThrownBy(TestBroker.options().brokers(3).ports(9092)::start)
            .hasMessage("invalid ports [9092]: expected one for each of the 3 brokers");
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
    @EmbeddedOdradek(strict = true)
    class WithAnnotation {
        @Test
        void hasItsOwnBroker(TestBroker kafka) {
            inner = kafka;
            assertThat(kafka.bootstrapServers()).isNotEqualTo(outer.bootstrapServers());
        }

        @Test
        void isStrictAndKeepsItsPort(TestBroker kafka) throws Exception {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + kafka.ports()[0]))) {
                var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
                var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);
                assertThat(config.get("group.initial.rebalance.delay.ms").value()).isEqualTo("3000");
            }
            assertThatThrownBy(TestBroker.options().ports(kafka.ports())::start).hasMessageContaining("in use");
        }
    }
}

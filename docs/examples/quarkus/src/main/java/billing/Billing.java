package billing;

import jakarta.enterprise.context.ApplicationScoped;
import org.eclipse.microprofile.reactive.messaging.Incoming;
import org.eclipse.microprofile.reactive.messaging.Outgoing;

/** The application under test: it reads orders and writes an invoice for each. */
@ApplicationScoped
public class Billing {
    @Incoming("orders")
    @Outgoing("invoices")
    String bill(String order) {
        return "invoice for " + order;
    }
}

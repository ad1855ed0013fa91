import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.stream.IntStream;
import odradek.junit.NewRecord;
import odradek.junit.TestBroker;
import odradek.junit.Topic;

/** The same work as records.py. */
final class Records {
    private Records() {
    }

    public static void main(String[] args) {
        for (var input = new Scanner(System.in); input.hasNextInt(); ) {
            var seeds = IntStream.range(0, input.nextInt()).mapToObj(Records::order).toArray(NewRecord[]::new);
            int count;
            try (var kafka = TestBroker.options().topic(Topic.named("orders").records(seeds)).start()) {
                System.out.println(kafka.adminUrl());
                count = kafka.withTimeout(Duration.ofMinutes(1)).records("orders", input.nextInt()).size();
            }
            System.out.println(count);
        }
    }

    private static NewRecord order(int id) {
        return NewRecord.of(Map.of("id", id, "city", "city-" + id % 50, "total", id % 100 + 0.5, "count", id % 7,
            "paid", id % 2 == 0, "note", "order number " + id)).key(String.valueOf(id));
    }
}

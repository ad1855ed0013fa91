// Drives Java's client. consumers.js describes the input and the output.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Consumers {
  public static void main(String[] args) {
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> new Thread(() -> {
      String[] words = line.split(" ", -1);
      try {
        run(words[0], words[2], words[3], words[4]);
      } catch (Exception error) {
        System.err.println(error);
        System.out.println(words[3] + " NaN");
      }
    }).start());
    System.exit(0);
  }

  static void run(String action, String address, String topic, String id) throws Exception {
    long startNs = System.nanoTime();
    Map<String, Object> config = Map.of("bootstrap.servers", address);
    try (var admin = Admin.create(config)) {
      admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
    }
    var got = new AtomicBoolean();
    var stop = new AtomicBoolean();
    var consumer = new Thread(() -> consume(address, topic, id, got, stop));
    try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      consumer.start();
      while (!got.get()) {
        for (int partition = 0; partition < 2; partition++) producer.send(new ProducerRecord<>(topic, partition, null, "x"));
        producer.flush();
        Thread.sleep(50);
      }
      stop.set(action.equals("test"));
    }
    if (stop.get()) consumer.join();
    System.out.println(topic + " " + (System.nanoTime() - startNs) / 1e6);
  }

  static void consume(String address, String topic, String id, AtomicBoolean got, AtomicBoolean stop) {
    Map<String, Object> config =
        Map.of("bootstrap.servers", address, "client.id", id, "group.id", topic, "auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!stop.get()) if (!consumer.poll(Duration.ofMillis(20)).isEmpty()) got.set(true);
    }
  }
}

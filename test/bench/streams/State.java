// The same work as state.js: count by key, with the library's defaults for the cache, commits and RocksDB.
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;

public class State {
  static long count;

  static void printCpu() {
    var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    System.out.println("cpu " + system.getProcessCpuTime() / 1e9);
  }

  public static void main(String[] args) throws Exception {
    long keyCount = Long.parseLong(args[3]);
    long recordCount = Long.parseLong(args[4]);
    var done = new CountDownLatch(1);
    var builder = new StreamsBuilder();
    builder.stream(args[2], Consumed.with(Serdes.String(), Serdes.String()))
        .peek((key, value) -> {
          if (++count == 1 || count == keyCount) printCpu();
          if (count == recordCount) done.countDown();
        })
        .groupByKey()
        .count(Materialized.as("counts"));
    var config = new Properties();
    config.put("bootstrap.servers", args[0]);
    config.put("application.id", args[1]);
    config.put("state.dir", args[6]);
    config.put("producer.batch.size", 256 * 1024);
    if (args[5].equals("memory")) config.put("dsl.store.suppliers.class", InMemoryDslStoreSuppliers.class);
    var streams = new KafkaStreams(builder.build(), config);
    streams.start();
    done.await();
    streams.close();
    printCpu();
    System.in.read();
  }
}

// Runs HDFS in the working directory, with WebHDFS on the given port of 127.0.0.1. The file /ready exists once it accepts writes.
import java.io.File;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.MiniDFSCluster;

public class MiniCluster {
  public static void main(String[] arguments) throws Exception {
    Configuration configuration = new Configuration();
    configuration.set("dfs.datanode.hostname", "127.0.0.1");
    // Listings have several pages even in small tests.
    configuration.set("dfs.ls.limit", "3");
    File directory = new File("dfs").getAbsoluteFile();
    MiniDFSCluster cluster =
        new MiniDFSCluster.Builder(configuration, directory)
            .format(!directory.exists())
            .nameNodeHttpPort(Integer.parseInt(arguments[0]))
            .build();
    try (var ready = cluster.getFileSystem().create(new Path("/ready"))) {
      ready.write(1);
    }
    Thread.currentThread().join();
  }
}

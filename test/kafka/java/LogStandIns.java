package odradek.kafka;

import static odradek.kafka.StandIn.NONE;

import java.io.File;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import kafka.cluster.Partition;
import kafka.log.LogManager;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** Stands in for a broker's replicas and logs. It reads the node's metadata, its directories and its admin server. */
final class LogStandIns {
    private LogStandIns() {
    }

    static ReplicaManager replicaManager(OdradekNode node) {
        return StandIn.of(ReplicaManager.class, (method, args) -> switch (method) {
            case "onlinePartition" -> Option.apply(partition(node, (TopicPartition) args[0]));
            case "getPartitionOrException" -> require(partition(node, (TopicPartition) args[0]));
            case "localLog", "getLog" -> Option.apply(log(node, (TopicPartition) args[0]));
            case "localLogOrException" -> require(log(node, (TopicPartition) args[0]));
            case "logManager" -> logManager(node);
            case "metadataCache" -> ServerStandIns.metadataCache(node);
            case "config" -> node.config();
            default -> NONE;
        });
    }

    static LogManager logManager(OdradekNode node) {
        return StandIn.of(LogManager.class, (method, args) -> switch (method) {
            case "getLog" -> Option.apply(
                (boolean) args[1] ? futureLog(node, (TopicPartition) args[0]) : log(node, (TopicPartition) args[0]));
            case "getLog$default$2" -> false;
            case "liveLogDirs" -> CollectionConverters.asScala(logDirs(node).toList()).toSeq();
            default -> NONE;
        });
    }

    /** Returns null unless the broker is running and has a replica. */
    private static Partition partition(OdradekNode node, TopicPartition id) throws Exception {
        if (node.brokerState() != BrokerState.RUNNING || !isReplica(node, id)) {
            return null;
        }
        return StandIn.of(Partition.class, (method, args) -> {
            PartitionRegistration state = registration(node, id);
            int leader = state == null ? -1 : state.leader;
            return switch (method) {
                case "leaderLogIfLocal" -> Option.apply(leader == node.id() ? log(node, id) : null);
                case "leaderIdIfLocal" -> Option.apply(leader == node.id() ? (Object) leader : null);
                case "leaderReplicaIdOpt" -> Option.apply(leader < 0 ? null : (Object) leader);
                case "isLeader" -> leader == node.id();
                case "inSyncReplicaIds" ->
                    CollectionConverters.asScala(Arrays.stream(state.isr).boxed().toList()).toSet();
                case "getLeaderEpoch" -> state.leaderEpoch;
                case "log" -> Option.apply(log(node, id));
                case "localLogOrException" -> require(log(node, id));
                case "topicPartition" -> id;
                default -> NONE;
            };
        });
    }

    /** Returns null if the broker has no such log. */
    private static UnifiedLog log(OdradekNode node, TopicPartition id) throws Exception {
        if (directory(node, id) == null && !isReplica(node, id)) {
            return null;
        }
        return StandIn.of(UnifiedLog.class, (method, args) -> switch (method) {
            case "logEndOffset", "logStartOffset", "highWatermark", "lastStableOffset" ->
                node.inspectLog(id).path(method).asLong(-1);
            case "size" -> node.inspectLog(id).path("sizeBytes").asLong();
            case "numberOfSegments" -> node.inspectLog(id).path("segments").asInt();
            case "dir" -> directory(node, id);
            case "parentDir" -> directory(node, id).getParent();
            case "topicPartition" -> id;
            case "topicId" -> Optional.of(node.image().topics().getTopic(id.topic()).id());
            case "config" ->
                LogConfig.fromProps(node.config().extractLogConfigMap(), node.mirror.cache().topicConfig(id.topic()));
            default -> NONE;
        });
    }

    private static UnifiedLog futureLog(OdradekNode node, TopicPartition id) {
        boolean exists = logDirs(node).flatMap(it -> Arrays.stream(it.list()))
            .anyMatch(name -> name.startsWith(id + ".") && name.endsWith("-future"));
        return exists ? StandIn.of(UnifiedLog.class, (method, args) -> NONE) : null;
    }

    private static Stream<File> logDirs(OdradekNode node) {
        return node.config().logDirs().stream().map(it -> new File(it).getAbsoluteFile());
    }

    private static File directory(OdradekNode node, TopicPartition id) {
        return logDirs(node).map(it -> new File(it, id.toString())).filter(File::isDirectory).findFirst().orElse(null);
    }

    private static PartitionRegistration registration(OdradekNode node, TopicPartition id) throws Exception {
        TopicImage topic = node.image().topics().getTopic(id.topic());
        return topic == null ? null : topic.partitions().get(id.partition());
    }

    private static boolean isReplica(OdradekNode node, TopicPartition id) throws Exception {
        PartitionRegistration state = registration(node, id);
        return state != null && Arrays.stream(state.replicas).anyMatch(it -> it == node.id());
    }

    private static <T> T require(T replica) {
        if (replica == null) {
            throw new NotLeaderOrFollowerException("the broker has no replica of the partition");
        }
        return replica;
    }
}

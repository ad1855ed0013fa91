import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.FeatureVersion;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.DynamicConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Prints what the jars on the class path define: messages, APIs, errors, configs and features. Each line is the name of
 * a file of facts, a space and a JSON object. The only argument is the folder of the jars.
 */
public class Definitions {
    static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);

    public static void main(String[] args) throws Exception {
        File[] jars = new File(args[0]).listFiles((folder, name) -> name.startsWith("kafka"));
        Arrays.sort(jars);
        for (File jar : jars) printMessages(jar);
        printApisAndErrors();
        printConfigs();
        printMetadataVersions();
        printFeatures();
    }

    static void print(String file, JsonNode fact) {
        System.out.println(file + " " + fact);
    }

    static void printMessages(File jar) throws Exception {
        String name = jar.getName();
        String file = name.startsWith("kafka-clients") ? "protocol"
            : name.startsWith("kafka-metadata") ? "metadata-log"
            : name.contains("-coordinator") ? "coordinators" : "raft-and-storage";
        try (ZipFile zip = new ZipFile(jar)) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (!entry.getName().matches("(common/)?(message|metadata)/\\w+\\.json")) continue;
                JsonNode message = JSON.readTree(zip.getInputStream(entry));
                removeProse(message);
                print(file, message);
            }
        }
    }

    static void removeProse(JsonNode node) {
        if (node instanceof ObjectNode object) object.remove("about");
        node.forEach(Definitions::removeProse);
    }

    static void printApisAndErrors() {
        for (ApiKeys api : ApiKeys.values()) {
            print("apis", JSON.createObjectNode().put("key", api.id).put("name", api.name)
                .put("min", api.oldestVersion()).put("max", api.latestVersion(true))
                .put("maxStable", api.latestVersion(false)).put("forwardable", api.forwardable));
        }
        for (Errors error : Errors.values()) {
            print("errors", JSON.createObjectNode().put("code", error.code()).put("name", error.name())
                .put("retriable", error.exception() instanceof RetriableException));
        }
    }

    static void printConfigs() throws Exception {
        Map<String, ConfigDef.ConfigKey> broker = AbstractKafkaConfig.CONFIG_DEF.configKeys();
        Map<String, String> modes = DynamicBrokerConfig.dynamicConfigUpdateModes();
        for (ConfigDef.ConfigKey key : new TreeMap<>(broker).values()) {
            print("configs", config("broker", key).put("updateMode", modes.get(key.name)));
        }
        for (ConfigDef.ConfigKey key : new TreeMap<>(DynamicConfig.Broker.configKeys()).values()) {
            if (broker.containsKey(key.name)) continue;
            print("configs", config("broker", key).put("updateMode", "cluster-wide").put("dynamicOnly", true));
        }
        printConfigs("topic", LogConfig.configKeys());
        printConfigs("group", definitionOf(GroupConfig.class).configKeys());
        printConfigs("client-metrics", definitionOf(ClientMetricsConfigs.class).configKeys());
    }

    static void printConfigs(String set, Map<String, ConfigDef.ConfigKey> keys) throws Exception {
        for (ConfigDef.ConfigKey key : new TreeMap<>(keys).values()) print("configs", config(set, key));
    }

    /** Returns the static ConfigDef of a class. Its name and visibility differ between releases. */
    static ConfigDef definitionOf(Class<?> owner) throws Exception {
        for (Field field : owner.getDeclaredFields()) {
            if (field.getType() != ConfigDef.class || !Modifier.isStatic(field.getModifiers())) continue;
            field.setAccessible(true);
            return (ConfigDef) field.get(null);
        }
        throw new IllegalStateException(owner + " has no ConfigDef");
    }

    static ObjectNode config(String set, ConfigDef.ConfigKey key) throws Exception {
        ObjectNode fact = JSON.createObjectNode().put("set", set).put("name", key.name).put("type", key.type.name())
            .put("required", !key.hasDefault())
            .put("default", key.hasDefault() ? defaultOf(key) : null)
            .put("valid", key.validator == null ? null : key.validator.toString())
            .put("importance", key.importance.name()).put("internal", key.internalConfig);
        if (key.validator instanceof ConfigDef.ValidList list) {
            Field isEmptyAllowed = ConfigDef.ValidList.class.getDeclaredField("isEmptyAllowed");
            isEmptyAllowed.setAccessible(true);
            fact.put("nonEmpty", !isEmptyAllowed.getBoolean(list));
        }
        return fact;
    }

    static String defaultOf(ConfigDef.ConfigKey key) {
        return ConfigDef.convertToString(key.defaultValue, key.type);
    }

    /** Prints each production level, with the `is…Supported` methods that it is the first to satisfy. */
    static void printMetadataVersions() throws Exception {
        List<Method> checks = Arrays.stream(MetadataVersion.class.getMethods())
            .filter(it -> it.getName().matches("is\\w+Supported") && it.getParameterCount() == 0)
            .sorted((a, b) -> a.getName().compareTo(b.getName())).toList();
        MetadataVersion previous = null;
        for (MetadataVersion version : MetadataVersion.VERSIONS) {
            if (!version.isProduction()) continue;
            ObjectNode fact = JSON.createObjectNode().put("level", version.featureLevel())
                .put("name", version.version()).put("changesMetadata", version.didMetadataChange());
            var adds = fact.putArray("adds");
            for (Method check : checks) {
                boolean isNew = previous != null && !(boolean) check.invoke(previous) && (boolean) check.invoke(version);
                if (isNew) adds.add(check.getName());
            }
            print("metadata-versions", fact);
            previous = version;
        }
    }

    static void printFeatures() {
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            for (FeatureVersion version : feature.featureVersions()) {
                if (version.featureLevel() == 0 || version.featureLevel() > feature.latestProduction()) continue;
                print("features", JSON.createObjectNode().put("name", feature.featureName())
                    .put("level", version.featureLevel())
                    .put("defaultFrom", version.bootstrapMetadataVersion().featureLevel())
                    .set("dependencies", JSON.valueToTree(new TreeMap<>(version.dependencies()))));
            }
        }
    }
}

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Prints what a KRaft broker of the release on the class path offers to clients: `KEY:LOWEST-LATEST` for the stable
 * versions of each API, `FEATURE=LEVEL` for the highest production level of each feature, `topic/NAME` for each topic
 * config, and the definition of each topic and broker config. It uses reflection, because it runs on every release from 3.0.
 */
public class Release {
    static final String COMMON = "org.apache.kafka.server.common.";

    public static void main(String[] args) throws Exception {
        for (ApiKeys api : ApiKeys.values()) {
            if (!api.messageType.listeners().contains(ListenerType.BROKER)) continue;
            Method withChoice = findMethod(ApiKeys.class, "latestVersion", boolean.class);
            short latest = withChoice == null ? api.latestVersion() : (short) withChoice.invoke(api, false);
            if (latest >= api.oldestVersion()) System.out.println(api.id + ":" + api.oldestVersion() + "-" + latest);
        }
        features().forEach((name, level) -> System.out.println(name + "=" + level));
        TreeSet<String> configs = new TreeSet<>();
        for (Field field : TopicConfig.class.getFields()) {
            if (field.getName().endsWith("_CONFIG")) configs.add((String) field.get(null));
        }
        configs.forEach(name -> System.out.println("topic/" + name));
        printDefinitions("topic", "org.apache.kafka.storage.internals.log.LogConfig", "kafka.log.LogConfig$");
        printDefinitions("broker", "org.apache.kafka.server.config.AbstractKafkaConfig", "kafka.server.KafkaConfig$");
    }

    /** Prints the static ConfigDef of the first of `owners` that has one. */
    static void printDefinitions(String set, String... owners) throws Exception {
        for (String name : owners) {
            Class<?> owner = findClass(name);
            for (Field field : owner == null ? new Field[0] : owner.getDeclaredFields()) {
                if (!ConfigDef.class.isAssignableFrom(field.getType()) || field.getName().startsWith("SERVER")) continue;
                field.setAccessible(true);
                for (ConfigDef.ConfigKey key : new TreeMap<>(((ConfigDef) field.get(null)).configKeys()).values()) {
                    String value = key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null;
                    String valid = key.validator == null ? "" : key.validator.toString();
                    System.out.println(String.join(" | ", set, key.name, key.type.name(), value, valid));
                }
                return;
            }
        }
        throw new IllegalStateException("no class defines the " + set + " configs");
    }

    static Map<String, Object> features() throws Exception {
        Map<String, Object> levels = new TreeMap<>();
        Class<?> versions = findClass(COMMON + "MetadataVersion");
        if (versions == null) return levels;
        Method production = findMethod(versions, "latestProduction");
        Object latest = (production == null ? versions.getMethod("latest") : production).invoke(null);
        levels.put("metadata.version", call(latest, "featureLevel"));
        // The enum was named Features in 3.8 and 3.9.
        for (String name : List.of("Feature", "Features")) {
            Class<?> type = findClass(COMMON + name);
            if (type == null || !type.isEnum()) continue;
            for (Object feature : (List<?>) type.getField("PRODUCTION_FEATURES").get(null)) {
                short level = (short) call(feature, "latestProduction");
                if (level > 0) levels.put((String) call(feature, "featureName"), level);
            }
        }
        return levels;
    }

    static Object call(Object target, String method) throws Exception {
        return target.getClass().getMethod(method).invoke(target);
    }

    static Class<?> findClass(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            return null;
        }
    }

    static Method findMethod(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException e) {
            return null;
        }
    }
}

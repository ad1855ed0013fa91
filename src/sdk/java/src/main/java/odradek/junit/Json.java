package odradek.junit;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.stream.JsonReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.function.Function;

/** JSON that keeps every digit of a number. */
final class Json {
    static final Gson GSON = new GsonBuilder()
        .serializeNulls()
        .disableHtmlEscaping()
        .setObjectToNumberStrategy(Json::readNumber)
        .create();

    private Json() {
    }

    /** Converts each element of the array in a field of {@code object}. */
    static <T> List<T> list(JsonElement object, String field, Function<JsonElement, T> convert) {
        return object.getAsJsonObject().getAsJsonArray(field).asList().stream().map(convert).toList();
    }

    static <T> List<T> list(JsonElement object, String field, Class<T> type) {
        return list(object, field, element -> GSON.fromJson(element, type));
    }

    /** Returns a field as a string, or null if it is null or absent. */
    static String string(JsonElement object, String field) {
        JsonElement value = object.getAsJsonObject().get(field);
        return value == null || value.isJsonNull() ? null : value.getAsString();
    }

    private static Number readNumber(JsonReader reader) throws IOException {
        BigDecimal number = new BigDecimal(reader.nextString());
        if (number.scale() != 0) {
            return number;
        }
        BigInteger integer = number.toBigInteger();
        return integer.bitLength() < Long.SIZE ? Long.valueOf(integer.longValue()) : integer;
    }
}

package io.levee.spring.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

/**
 * Tells a sender's own class for a listener's type from one that has nothing to do with it, which a
 * mapper that ignores unknown properties reads without an error. Names alone do not show that,
 * because a listener's class may read any; nor do values alone, which may all be the defaults.
 */
final class UnrelatedClasses {

  private static final Logger LOG = LoggerFactory.getLogger(UnrelatedClasses.class);

  private final ApplicationMapper json;
  private final Map<Class<?>, Set<String>> fieldNames = new ConcurrentHashMap<>();

  UnrelatedClasses(ApplicationMapper json) {
    this.json = json;
  }

  /** Returns whether nothing of {@code sent} is in {@code arrived}, which has another class. */
  boolean losesAll(List<?> sent, List<?> arrived) {
    Class<?> target = arrived.get(0).getClass();
    if (!PayloadClasses.isBean(target)
        || !Collections.disjoint(namesOf(sent.get(0)), fieldNamesOf(target))) {
      return false;
    }
    try {
      if (!areBlank(arrived, target)) {
        return false;
      }
      Set<Object> offered = new HashSet<>();
      for (Object value : sent) {
        offered.addAll(writtenNamesOf(value));
      }
      if (offered.isEmpty()) {
        return !(sent.get(0) instanceof Map<?, ?>) && !fieldNamesOf(target).isEmpty();
      }
      return Collections.disjoint(offered, fieldNamesOf(target))
          && Collections.disjoint(offered, writtenNamesOf(arrived.get(0)));
    } catch (IOException | RuntimeException e) {
      // As when the class needs a property, which must then have arrived, or is no JSON object.
      LOG.trace("Cannot compare a payload with an empty {}", target, e);
      return false;
    }
  }

  /** Leaves out the fields that differ between any two objects, such as a random id. */
  private boolean areBlank(List<?> values, Class<?> type) throws IOException {
    PayloadConverter.Reader reader = json.readerFor(type);
    Object blank = reader.read("{}".getBytes(UTF_8));
    Object second = reader.read("{}".getBytes(UTF_8));
    return values.stream().allMatch(type::isInstance)
        && PayloadClasses.fieldsOf(type).stream()
            .filter(field -> isSame(field, blank, second))
            .allMatch(field -> values.stream().allMatch(value -> isSame(field, blank, value)));
  }

  private static boolean isSame(Field field, Object one, Object other) {
    ReflectionUtils.makeAccessible(field);
    return Objects.deepEquals(
        ReflectionUtils.getField(field, one), ReflectionUtils.getField(field, other));
  }

  private Set<?> namesOf(Object value) {
    return value instanceof Map<?, ?> map
        ? new HashSet<>(map.keySet())
        : fieldNamesOf(value.getClass());
  }

  private Set<String> fieldNamesOf(Class<?> type) {
    return fieldNames.computeIfAbsent(
        type,
        bean -> {
          Set<String> names = new HashSet<>();
          for (Field field : PayloadClasses.fieldsOf(bean)) {
            names.add(field.getName());
            MergedAnnotations.from(field).stream("com.fasterxml.jackson.annotation.JsonAlias")
                .forEach(alias -> names.addAll(List.of(alias.getStringArray("value"))));
          }
          return names;
        });
  }

  private Set<?> writtenNamesOf(Object value) throws IOException {
    return ((Map<?, ?>) json.readerFor(Map.class).read(json.write(value, Object.class))).keySet();
  }
}

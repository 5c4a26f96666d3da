package io.levee.perf.contest;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** Describes a mistake in a workload file by its keys, where Jackson names Java classes. */
final class WorkloadErrors {

  private WorkloadErrors() {}

  static String describe(String file, JsonMappingException e) {
    String path =
        e.getPath().stream()
            .map(step ->
                step.getFieldName() == null
                    ? "[" + step.getIndex() + "]"
                    : "." + step.getFieldName())
            .collect(Collectors.joining());
    return "%s%s: %s".formatted(file, path.isEmpty() ? "" : ", at " + path, problem(e));
  }

  private static String problem(JsonMappingException e) {
    if (e instanceof UnrecognizedPropertyException unknown) {
      return "unknown key; the keys here are "
          + unknown.getKnownPropertyIds().stream().map(String::valueOf).sorted().toList();
    }
    if (e instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null) {
      Class<?> type = mismatch.getTargetType();
      if (Collection.class.isAssignableFrom(type)) {
        return "expected a list";
      }
      if (type.isRecord() || Map.class.isAssignableFrom(type)) {
        return "expected an object";
      }
      if (Number.class.isAssignableFrom(type) || type == int.class || type == double.class) {
        return "expected a number";
      }
    }
    if (e.getCause() instanceof NullPointerException) {
      return "a value is missing or null";
    }
    return e.getCause() instanceof IllegalArgumentException invalid
        ? invalid.getMessage()
        : e.getOriginalMessage();
  }
}

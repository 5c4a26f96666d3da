package io.levee.activemq.host;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Finds private members, and collects the missing ones so that one error can name them all. Each
 * method returns null for a member that is missing, has another type or is inaccessible.
 */
final class MemberLookup {

  private final Map<String, Throwable> missing = new LinkedHashMap<>();

  VarHandle field(Class<?> owner, String name, Class<?> type) {
    return find(owner.getName() + "." + name, () -> in(owner).findVarHandle(owner, name, type));
  }

  /** Finds a field whose type is not public. */
  VarHandle field(Class<?> owner, String name) {
    return find(
        owner.getName() + "." + name,
        () -> in(owner).unreflectVarHandle(owner.getDeclaredField(name)));
  }

  /** Finds a field of a nested class that is not public. */
  VarHandle nestedField(Class<?> outer, String nested, String name, Class<?> type) {
    String owner = outer.getName() + "$" + nested;
    Class<?> found = find(owner, () -> Class.forName(owner, false, outer.getClassLoader()));
    return found == null ? null : field(found, name, type);
  }

  Method method(Class<?> owner, String name, Class<?>... parameters) {
    return find(
        owner.getName() + "." + name + "()",
        () -> {
          Method method = owner.getDeclaredMethod(name, parameters);
          method.setAccessible(true);
          return method;
        });
  }

  private static MethodHandles.Lookup in(Class<?> owner) throws IllegalAccessException {
    return MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
  }

  private <T> T find(String member, Callable<T> search) {
    try {
      return search.call();
    } catch (Exception | LinkageError e) {
      missing.put(member, e);
      return null;
    }
  }

  /** Throws if this lookup or one of {@code others} has not found a member. */
  void requireAll(MemberLookup... others) throws IOException {
    for (MemberLookup other : others) {
      missing.putAll(other.missing);
    }
    if (missing.isEmpty()) {
      return;
    }
    IOException unsupported =
        new IOException(
            "ActiveMQ %s is not supported: Levee needs %s, which this version lacks or does not let it access. %s"
                .formatted(
                    ActiveMqVersion.running(),
                    String.join(", ", missing.keySet()),
                    ActiveMqVersion.remedy()));
    missing.values().forEach(unsupported::addSuppressed);
    throw unsupported;
  }
}

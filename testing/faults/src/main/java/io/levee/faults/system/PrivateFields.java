package io.levee.faults.system;

import java.lang.reflect.Field;

/** Reaches the parts of the product that a campaign needs and no API offers. */
public final class PrivateFields {

  private PrivateFields() {}

  /** Follows the fields with the names in {@code path}. */
  public static Object read(Object start, String... path) throws ReflectiveOperationException {
    Object value = start;
    for (String name : path) {
      value = field(value, name).get(value);
    }
    return value;
  }

  /** Returns an accessible field of the class of {@code owner}. */
  public static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}

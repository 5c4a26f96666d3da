package io.levee.faults.embedded;

import io.levee.faults.system.Damage;

/**
 * One stored version of a key, and the smallest checksummed unit of its file that holds it.
 *
 * @param start the offset of the unit
 * @param end the offset after the unit
 * @param key in hexadecimal
 * @param value empty unless the type is {@link Type#VALUE}
 */
@SuppressWarnings("ArrayRecordComponent") // copies are never compared
record Copy(String file, int start, int end, String key, Type type, byte[] value) {

  enum Type {
    VALUE,
    POINTER,
    DELETION
  }

  boolean isHitBy(Damage damage) {
    return file.equals(damage.file().toString())
        && (damage.operation() == Damage.Operation.DELETE
            || (start < (long) damage.offset() + damage.length() && damage.offset() < end));
  }

  @Override
  public String toString() {
    return "%s %s in %s [%s, %s)".formatted(type, key, file, start, end);
  }
}

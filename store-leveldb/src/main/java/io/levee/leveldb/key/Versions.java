package io.levee.leveldb.key;

/** The version byte in front of a record. */
final class Versions {

  private Versions() {}

  /** Refuses a record that this code cannot read; {@link Seal#read} names the key. */
  static void require(int found, int known) {
    if (found != known) {
      throw new IllegalArgumentException(
          "unsupported record version " + found + ", expected " + known);
    }
  }

  /** Returns {@code found} if it is between 1 and {@code newest}, and throws otherwise. */
  static int requireUpTo(int newest, int found) {
    if (found < 1 || found > newest) {
      throw new IllegalArgumentException(
          "unsupported record version " + found + ", expected 1 to " + newest);
    }
    return found;
  }
}

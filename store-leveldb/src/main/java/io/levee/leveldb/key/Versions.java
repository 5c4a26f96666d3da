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

  /** The version of a record that this code reads in all its versions so far. */
  static int requireUpTo(int newest, int found) {
    if (found < 1 || found > newest) {
      throw new IllegalArgumentException(
          "unsupported record version " + found + ", expected 1 to " + newest);
    }
    return found;
  }
}

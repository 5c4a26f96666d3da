package io.levee.leveldb.change;

/** Receives the result of each append to a log topic, in order, under the writer lock. */
public interface AppendListener {

  /** Messages were appended at the positions {@code first} to {@code last}. */
  void appended(long first, long last);

  /** A message was dropped as a duplicate of the one at {@code position}. */
  void repeated(long position);

  /** The positions are final. Before this call, a failed write can still revoke them. */
  default void committed() {}
}

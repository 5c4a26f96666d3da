package io.levee.leveldb.change;

/** Is told on the committing thread what became of messages for a topic, in their order. */
public interface AppendListener {

  /** Messages came to lie from one position to another. */
  void appended(long first, long last);

  /** A message was left out, for it repeats the one at {@code position}. */
  void repeated(long position);

  /** The positions are final. Before this call, a failed write can still take them back. */
  default void committed() {}
}

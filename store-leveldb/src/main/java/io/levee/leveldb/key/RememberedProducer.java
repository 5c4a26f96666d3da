package io.levee.leveldb.key;

/**
 * The record of a producer. It is kept while the producer is among the most recently active ones.
 */
public interface RememberedProducer {

  /** The commit of its last message. */
  long commitNumber();

  /** The stored form under {@code key}. */
  byte[] toBytes(byte[] key);
}

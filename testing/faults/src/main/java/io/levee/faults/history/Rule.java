package io.levee.faults.history;

/** Changes what is promised about a queue. By default, each message is consumed exactly once. */
public enum Rule {
  /** It has one consumer, which gets each producer's messages in order and no acknowledged one. */
  ORDERED,
  /** A message may be consumed again. */
  AT_LEAST_ONCE,
  /** A message may vanish, for example because an operator deletes it. */
  AT_MOST_ONCE
}

package io.levee.ratis.log;

/** The term and index of an entry in the Raft log. */
public record EntryId(long term, long index) {

  /** Before the first entry. */
  public static final EntryId NONE = new EntryId(0, -1);
}

package io.levee.ratis.log;

/** The term and index of an entry in the Raft log, ordered as an election compares two logs. */
public record EntryId(long term, long index) implements Comparable<EntryId> {

  /** Before the first entry. */
  public static final EntryId NONE = new EntryId(0, -1);

  @Override
  public int compareTo(EntryId other) {
    return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
  }

  @Override
  public String toString() {
    return "entry " + index + " of term " + term;
  }
}

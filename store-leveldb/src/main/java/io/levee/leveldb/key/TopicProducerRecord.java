package io.levee.leveldb.key;

import java.util.ArrayList;
import java.util.List;

/**
 * The last sequence of a producer in a topic, and the positions of its last messages.
 *
 * <pre>
 *   commit number u64, last sequence u64, (first sequence u64, first position u64)*
 * </pre>
 *
 * @param commitNumber the commit of its last message; the producer with the lowest is forgotten
 *     first
 * @param lastSequence the sequence of its last message
 * @param runs its runs of consecutive positions, oldest first; each ends where the next one begins
 */
public record TopicProducerRecord(long commitNumber, long lastSequence, List<Run> runs)
    implements RememberedProducer {

  /**
   * The number of runs kept, so that a producer that missed a reply and resends gets the original
   * positions.
   */
  private static final int MAX_RUNS = 8;

  /** Messages with consecutive sequences under consecutive positions. */
  public record Run(long firstSequence, long firstPosition) {
    private long position(long sequence) {
      return firstPosition + sequence - firstSequence;
    }
  }

  public TopicProducerRecord {
    runs = List.copyOf(runs);
  }

  /** Returns the record after a producer's first append. */
  public static TopicProducerRecord begin(long commitNumber, Run first, int count) {
    return new TopicProducerRecord(commitNumber, first.firstSequence() + count - 1, List.of(first));
  }

  /** Returns the record after another append. */
  public TopicProducerRecord appended(long newCommitNumber, long firstPosition, int count) {
    List<Run> all = runs;
    if (position(lastSequence) + 1 != firstPosition) {
      all = new ArrayList<>(runs.subList(Math.max(0, runs.size() + 1 - MAX_RUNS), runs.size()));
      all.add(new Run(lastSequence + 1, firstPosition));
    }
    return new TopicProducerRecord(newCommitNumber, lastSequence + count, all);
  }

  /**
   * Returns the position that the message with {@code sequence} got, or 0 if that is no longer
   * known.
   */
  public long position(long sequence) {
    for (int i = runs.size() - 1; i >= 0; i--) {
      if (runs.get(i).firstSequence() <= sequence) {
        return runs.get(i).position(sequence);
      }
    }
    return 0;
  }

  @Override
  public byte[] toBytes(byte[] key) {
    FieldWriter out = new FieldWriter(20 + 16 * runs.size()).u64(commitNumber).u64(lastSequence);
    runs.forEach(run -> out.u64(run.firstSequence()).u64(run.firstPosition()));
    return out.sealed(key);
  }

  /** Reads the stored form. */
  public static TopicProducerRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(key, stored, TopicProducerRecord::read);
  }

  private static TopicProducerRecord read(FieldReader in) {
    long commitNumber = in.u64();
    long lastSequence = in.u64();
    List<Run> runs = new ArrayList<>();
    while (in.remaining() > 0) {
      runs.add(new Run(in.u64(), in.u64()));
    }
    return new TopicProducerRecord(commitNumber, lastSequence, runs);
  }
}

package io.levee.leveldb.key;

/**
 * The numbers that the next commit starts from; written with every batch.
 *
 * <pre>
 *   commit number u64, next destination u32, next content u64, next subscription u32,
 *   producers forgotten u8 (0, 1)
 * </pre>
 *
 * @param commitNumber the number of the batch that carries this; dense from 1
 * @param nextDestinationId the next destination's id
 * @param nextContentId the next chunked body's id
 * @param nextSubscriptionId the next subscription's id; consumer groups never have a higher one
 * @param producersForgotten whether a producer was ever forgotten, in which case an unknown
 *     producer may still have stored messages
 */
public record HeadRecord(
    long commitNumber,
    int nextDestinationId,
    long nextContentId,
    int nextSubscriptionId,
    boolean producersForgotten) {

  /** The name of its {@link Keys#store} key. */
  public static final String NAME = "head";

  /** What the first batch of a store carries. */
  public static final HeadRecord FIRST = new HeadRecord(1, 1, 1, 1, false);

  /** Returns the record for the next batch. */
  public HeadRecord nextCommit() {
    return new HeadRecord(
        commitNumber + 1, nextDestinationId, nextContentId, nextSubscriptionId, producersForgotten);
  }

  /** Returns the record after {@code id} was assigned to a destination. */
  public HeadRecord withDestination(int id) {
    return new HeadRecord(
        commitNumber, id + 1, nextContentId, nextSubscriptionId, producersForgotten);
  }

  /** Returns the record after {@code id} was assigned to a body. */
  public HeadRecord withContent(long id) {
    long next = Math.max(nextContentId, id + 1);
    return new HeadRecord(
        commitNumber, nextDestinationId, next, nextSubscriptionId, producersForgotten);
  }

  /** Returns the record after {@code id} was assigned to a subscription or a consumer group. */
  public HeadRecord withSubscription(int id) {
    int next = Math.max(nextSubscriptionId, id + 1);
    return new HeadRecord(commitNumber, nextDestinationId, nextContentId, next, producersForgotten);
  }

  /** Returns the record after a producer was forgotten. */
  public HeadRecord withProducersForgotten() {
    return new HeadRecord(commitNumber, nextDestinationId, nextContentId, nextSubscriptionId, true);
  }

  /** The stored form under {@code key}. */
  public byte[] toBytes(byte[] key) {
    return Seal.close(
        key,
        new FieldWriter(25)
            .u64(commitNumber)
            .u32(nextDestinationId)
            .u64(nextContentId)
            .u32(nextSubscriptionId)
            .u8(producersForgotten ? 1 : 0)
            .toArray());
  }

  /** Reads the stored form. */
  public static HeadRecord fromBytes(byte[] key, byte[] stored) {
    return Seal.read(
        key, stored, in -> new HeadRecord(in.u64(), in.u32(), in.u64(), in.u32(), in.u8() == 1));
  }
}

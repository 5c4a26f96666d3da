package io.levee.leveldb.key;

import io.levee.store.BranchId;
import io.levee.store.BranchInfo.State;
import io.levee.store.BranchOperation.Kind;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.Position;
import io.levee.store.topic.Compaction;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;

/** Every record decoder, each with a valid stored value. */
final class RecordSamples {

  record Sample(Class<?> type, BiFunction<byte[], byte[], ?> decoder, Bytes stored) {}

  /** The key of a pack, because only {@link MessagePack} reads a field from its key. */
  static final byte[] KEY = Keys.pack(1, 100);

  private static final Bytes TEXT = Bytes.utf8("text");
  private static final MessageIdentity IDENTITY = MessageIdentity.of("producer", 7);
  private static final EntryRecord ENTRY =
      new EntryRecord(TEXT, Bytes.EMPTY, 100, 5, 6, Optional.of(IDENTITY), 7, 64, 8, 41);
  private static final TopicMessage MESSAGE =
      TopicMessage.of(TEXT).withKey(TEXT).withHeader("h", TEXT).withIdentity("id").withEventAt(5);

  static final List<Sample> ALL =
      List.of(
          of(
              BranchRecord.class,
              BranchRecord::fromBytes,
              new BranchRecord(
                      new BranchId(2, TEXT, TEXT),
                      State.FORCED_ROLLBACK,
                      5,
                      6,
                      7,
                      8,
                      List.of(9),
                      Optional.of("owner"))
                  .toBytes(KEY)),
          of(ChunkRecord.class, ChunkRecord::fromBytes, new ChunkRecord(TEXT).toBytes(KEY)),
          of(
              CollectionRecord.class,
              CollectionRecord::fromBytes,
              new CollectionRecord(true, "name", 5, 6, 7).toBytes(KEY)),
          of(
              CountersRecord.class,
              CountersRecord::fromBytes,
              new CountersRecord(
                      true,
                      true,
                      9,
                      8,
                      7,
                      6,
                      5,
                      List.of(new CountersRecord.Lane(1, 2, 3, 4, 5)),
                      new QueueSchedule(1, true, 2, new ScheduleRecord(3, 4, new Due(5, 6))))
                  .toBytes(KEY)),
          of(
              DeadLetterRecord.class,
              DeadLetterRecord::fromBytes,
              new DeadLetterRecord(Destination.topic("t"), 5, 6, 7, "reason").toBytes(KEY)),
          of(
              DelayedEntryRecord.class,
              DelayedEntryRecord::fromBytes,
              new DelayedEntryRecord(2, ENTRY).toBytes(KEY)),
          of(
              DelayedIdentityRecord.class,
              DelayedIdentityRecord::fromBytes,
              new DelayedIdentityRecord(new Due(5, 6)).toBytes(KEY)),
          of(
              DelayedRecord.class,
              DelayedRecord::fromBytes,
              DelayedRecord.toBytes(KEY, pack(MESSAGE))),
          of(
              DestinationRecord.class,
              DestinationRecord::fromBytes,
              new DestinationRecord(3, DestinationOptions.DEFAULT.deadLetteringExpiredTo("dead"), 7)
                  .toBytes(KEY)),
          of(EntryRecord.class, EntryRecord::fromBytes, ENTRY.toBytes(KEY)),
          of(
              FormatRecord.class,
              FormatRecord::fromBytes,
              new FormatRecord(1, new UUID(7, 8), 9).toBytes(KEY)),
          of(
              GroupRecord.class,
              GroupRecord::fromBytes,
              new GroupRecord(
                      1, GroupOptions.withAckDeadlineMillis(1000).backingOff(List.of(5L)), 2, 3, 4)
                  .toBytes(KEY)),
          of(
              HeadRecord.class,
              HeadRecord::fromBytes,
              new HeadRecord(1, 2, 3, 4, true).toBytes(KEY)),
          of(
              HoldRecord.class,
              HoldRecord::fromBytes,
              new HoldRecord(Kind.DEAD_LETTER, new Position(1, 2, 3), 4, 5, 6, "reason")
                  .toBytes(KEY)),
          of(
              IdentityRecord.class,
              IdentityRecord::fromBytes,
              new IdentityRecord(9, 42).toBytes(KEY)),
          of(
              InFlightRecord.class,
              InFlightRecord::fromBytes,
              new InFlightRecord(1, 2, true, 3, 1).toBytes(KEY)),
          of(ItemRecord.class, ItemRecord::fromBytes, new ItemRecord(TEXT).toBytes(KEY)),
          of(
              MessagePack.class,
              MessagePack::fromBytes,
              pack(MESSAGE, TopicMessage.of(TEXT)).toBytes(KEY, 5, 6)),
          of(PositionRecord.class, PositionRecord::fromBytes, new PositionRecord(1).toBytes(KEY)),
          of(
              PreparedRecord.class,
              PreparedRecord::fromBytes,
              new PreparedRecord(4, 2, ENTRY, 9).toBytes(KEY)),
          of(
              ProducerRecord.class,
              ProducerRecord::fromBytes,
              new ProducerRecord(5, 6, true).toBytes(KEY)),
          of(
              PromiseRecord.class,
              PromiseRecord::fromBytes,
              new PromiseRecord(Kind.DEAD_LETTER, 1, "name", TEXT, 2, 3, TEXT).toBytes(KEY)),
          of(
              RedeliveryRecord.class,
              RedeliveryRecord::fromBytes,
              new RedeliveryRecord(3, 4, 1).toBytes(KEY)),
          of(RemovalRecord.class, RemovalRecord::fromBytes, new RemovalRecord(TEXT).toBytes(KEY)),
          of(
              RepetitionRecord.class,
              RepetitionRecord::fromBytes,
              new RepetitionRecord(1, 2).toBytes(KEY)),
          of(
              RetainedRecord.class,
              RetainedRecord::fromBytes,
              new RetainedRecord(Message.of(TEXT, TEXT).withIdentity(IDENTITY)).toBytes(KEY)),
          of(
              ScheduleRecord.class,
              ScheduleRecord::fromBytes,
              new ScheduleRecord(3, 4, new Due(5, 6)).toBytes(KEY)),
          of(SettledRecord.class, SettledRecord::fromBytes, new SettledRecord(17).toBytes(KEY)),
          of(
              SubscriptionRecord.class,
              SubscriptionRecord::fromBytes,
              new SubscriptionRecord(TEXT, TEXT, 1, 2, 3).toBytes(KEY)),
          of(
              TimelineRecord.class,
              TimelineRecord::fromBytes,
              new TimelineRecord(
                      new TimelineRecord.Run(1, 2, 3, 4),
                      new TimelineRecord.Commit(9, 6, 7, 8),
                      new TimelineRecord.Progress(5, 6, 1, true),
                      -9)
                  .toBytes(KEY)),
          of(
              TopicProducerRecord.class,
              TopicProducerRecord::fromBytes,
              new TopicProducerRecord(1, 9, List.of(new TopicProducerRecord.Run(2, 3)))
                  .toBytes(KEY)),
          of(
              TopicRecord.class,
              TopicRecord::fromBytes,
              TopicRecord.empty("t", TopicOptions.KEEP_ALL.compacting(new Compaction(5, 6)), 5)
                  .toBytes(KEY)),
          of(
              UnfinishedRecord.class,
              UnfinishedRecord::fromBytes,
              new UnfinishedRecord(4096).toBytes(KEY)));

  private RecordSamples() {}

  private static <R> Sample of(
      Class<R> type, BiFunction<byte[], byte[], R> decoder, byte[] stored) {
    return new Sample(type, decoder, Bytes.wrap(stored));
  }

  private static PackedMessages pack(TopicMessage... messages) {
    return PackedMessages.of(List.of(messages)).get(0);
  }
}

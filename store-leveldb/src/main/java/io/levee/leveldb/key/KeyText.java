package io.levee.leveldb.key;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/** Keys and values as text, for errors, dumps and tests. */
public final class KeyText {

  private KeyText() {}

  /** The key as its family and its parts, as {@code ENTRY 7/0/42}. */
  public static String key(byte[] key) {
    Optional<KeyFamily> family = KeyFamily.of(key);
    if (family.isEmpty()) {
      return "unknown family " + HexFormat.of().formatHex(key);
    }
    try {
      return family.get() + " " + parts(family.get(), ByteBuffer.wrap(key).position(1));
    } catch (BufferUnderflowException e) {
      return family.get() + " cut off " + HexFormat.of().formatHex(key);
    }
  }

  private static String parts(KeyFamily family, ByteBuffer in) {
    return switch (family) {
      case STORE -> text(in);
      case DESTINATION -> in.get() + " " + text(in);
      case COUNTERS, RETAINED, COLLECTION, TOPIC, SCHEDULE -> "" + in.getInt();
      case ENTRY, REDELIVERY -> place(in);
      case CHUNK -> in.getLong() + "." + in.getInt();
      case IDENTITY -> hash(in) + ":" + in.getLong() + " in " + in.getInt();
      case EXPIRY -> in.getLong() + " " + place(in);
      case DEAD_LETTER -> in.getInt() + " from " + in.getInt() + "/" + sequence(in.getLong());
      case UNFINISHED -> "" + in.getLong();
      case MESSAGE_PACK -> in.getInt() + "/" + sequence(in.getLong());
      case IN_FLIGHT -> in.getInt() + "/" + in.getInt() + "/" + in.getLong();
      case DELAYED -> in.getInt() + "/" + in.getLong() + "/" + in.getLong();
      case DELAYED_ENTRY ->
          in.getInt() + "." + in.getInt() + "/" + in.getLong() + "/" + in.getLong();
      case REPETITION -> in.getInt() + "/" + hex(in);
      case TOPIC_IDENTITY, READER, GROUP, TOPIC_PRODUCER -> in.getInt() + "/" + text(in);
      case PRODUCER -> hash(in);
      case TOPIC_KEY -> in.getInt() + "/" + hash(in) + " " + ~in.getLong();
      case REMOVAL -> in.getInt() + "/" + in.getLong() + " " + in.getLong();
      case SUBSCRIPTION -> in.getInt() + "/" + in.getInt();
      case SETTLED -> in.getInt() + "/" + in.getInt() + " " + in.getLong();
      case BRANCH -> sequence(in.getLong());
      case PREPARED, HOLD, PROMISE -> sequence(in.getLong()) + "." + in.getInt();
      case ITEM -> item(in);
    };
  }

  private static String place(ByteBuffer in) {
    return in.getInt() + "/" + (in.get() & 0xFF) + "/" + sequence(in.getLong());
  }

  private static String sequence(long sequence) {
    return sequence == Keys.FENCE ? "fence" : Long.toString(sequence);
  }

  private static String item(ByteBuffer in) {
    int collection = in.getInt();
    return in.hasRemaining() ? collection + "/" + hex(in) : (collection - 1) + "/fence";
  }

  private static String hex(ByteBuffer in) {
    byte[] rest = new byte[in.remaining()];
    in.get(rest);
    return HexFormat.of().formatHex(rest);
  }

  private static String hash(ByteBuffer in) {
    byte[] hash = new byte[16];
    in.get(hash);
    return HexFormat.of().formatHex(hash, 0, 4) + "…";
  }

  private static String text(ByteBuffer in) {
    return StandardCharsets.UTF_8.decode(in).toString();
  }

  private static Record storeRecord(byte[] key, byte[] stored) {
    if (key(key).endsWith(FormatRecord.NAME)) {
      return FormatRecord.fromBytes(key, stored);
    }
    return key(key).endsWith(TimelineRecord.NAME)
        ? TimelineRecord.fromBytes(key, stored)
        : HeadRecord.fromBytes(key, stored);
  }

  /** Formats a value as its fields. Returns an empty string for a fence or another empty value. */
  public static String value(byte[] key, byte[] stored) {
    KeyFamily family = KeyFamily.of(key).orElseThrow(() -> Seal.corrupt(key, "unknown family"));
    if (stored.length == 4) {
      return "";
    }
    return switch (family) {
      case STORE -> storeRecord(key, stored).toString();
      case DESTINATION -> DestinationRecord.fromBytes(key, stored).toString();
      case COUNTERS -> CountersRecord.fromBytes(key, stored).toString();
      case ENTRY -> EntryRecord.fromBytes(key, stored).toString();
      case CHUNK -> (stored.length - 4) + " bytes";
      case IDENTITY -> IdentityRecord.fromBytes(key, stored).toString();
      case EXPIRY, TOPIC_KEY -> "";
      case REDELIVERY -> RedeliveryRecord.fromBytes(key, stored).toString();
      case DEAD_LETTER -> DeadLetterRecord.fromBytes(key, stored).toString();
      case UNFINISHED -> UnfinishedRecord.fromBytes(key, stored).toString();
      case RETAINED -> RetainedRecord.fromBytes(key, stored).toString();
      case MESSAGE_PACK -> MessagePack.fromBytes(key, stored).toString();
      case TOPIC_IDENTITY, READER -> PositionRecord.fromBytes(key, stored).toString();
      case REPETITION -> RepetitionRecord.fromBytes(key, stored).toString();
      case REMOVAL -> RemovalRecord.fromBytes(key, stored).toString();
      case GROUP -> GroupRecord.fromBytes(key, stored).toString();
      case IN_FLIGHT -> InFlightRecord.fromBytes(key, stored).toString();
      case DELAYED -> DelayedRecord.fromBytes(key, stored).toString();
      case DELAYED_ENTRY -> DelayedEntryRecord.fromBytes(key, stored).toString();
      case SCHEDULE -> ScheduleRecord.fromBytes(key, stored).toString();
      case TOPIC_PRODUCER -> TopicProducerRecord.fromBytes(key, stored).toString();
      case TOPIC -> TopicRecord.fromBytes(key, stored).toString();
      case PRODUCER -> ProducerRecord.fromBytes(key, stored).toString();
      case SUBSCRIPTION -> SubscriptionRecord.fromBytes(key, stored).toString();
      case SETTLED -> SettledRecord.fromBytes(key, stored).toString();
      case BRANCH -> BranchRecord.fromBytes(key, stored).toString();
      case PREPARED -> PreparedRecord.fromBytes(key, stored).toString();
      case PROMISE -> PromiseRecord.fromBytes(key, stored).toString();
      case HOLD -> HoldRecord.fromBytes(key, stored).toString();
      case ITEM -> ItemRecord.fromBytes(key, stored).toString();
      case COLLECTION -> CollectionRecord.fromBytes(key, stored).toString();
    };
  }
}

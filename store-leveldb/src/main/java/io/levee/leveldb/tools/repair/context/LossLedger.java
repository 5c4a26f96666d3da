package io.levee.leveldb.tools.repair.context;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.engine.KeyRange;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * What could not be copied, sorted by source key. Losses are found in key order but their ids in
 * index order, and there can be millions, so the two are joined on disk: in the new store, under a
 * tag that no key family has, until {@link #clear}.
 */
public final class LossLedger {

  private static final byte TAG = (byte) 0xF0;
  private static final byte GAP = 0;
  private static final byte SINGLE = 1;

  /** A single record, or a gap that begins at a key. */
  sealed interface Loss permits Single, Gap {}

  /**
   * One record.
   *
   * @param certain false if it may have been deleted before the damage
   * @param reason a single line
   */
  public record Single(boolean certain, String reason, Optional<String> id) implements Loss {}

  /**
   * Sequence numbers that have no key.
   *
   * @param last {@link Long#MAX_VALUE} if the end is unknown
   */
  record Gap(long last) implements Loss {}

  public static final String DAMAGED = "its record is damaged";
  public static final String BODY_DAMAGED = "its body is damaged";
  public static final String MISSING = "its record is missing";

  private final SourceRecords source;
  private final TargetWriter target;
  private boolean used;

  public LossLedger(SourceRecords source, TargetWriter target) {
    this.source = source;
    this.target = target;
  }

  public void add(byte[] key, boolean certain, String reason, Optional<String> id) {
    String text =
        (certain ? "+" : "?") + reason.replace('\n', ' ') + id.map("\n"::concat).orElse("");
    put(key(key, SINGLE), text);
  }

  public void addGap(byte[] firstKey, long last) {
    put(key(firstKey, GAP), Long.toString(last));
  }

  private void put(byte[] key, String value) {
    used = true;
    target.put(key, value.getBytes(UTF_8));
  }

  /**
   * Takes note of an index entry that gives the record under {@code key} an id, if that is lost.
   */
  public void identify(byte[] key, String id, byte[] indexKey) {
    Optional<Single> known = find(key);
    if (known.isPresent()) {
      add(key, known.get().certain(), known.get().reason(), Optional.of(id));
    } else if (source.isUncertain(key) && !source.contains(key)) {
      add(key, !source.isUncertain(indexKey), MISSING, Optional.of(id));
    }
  }

  /** Finds only what was flushed. */
  public Optional<Single> find(byte[] key) {
    return target.find(key(key, SINGLE), (own, value) -> single(value));
  }

  /** Visits the losses in a range of source keys. A gap comes before the records in it. */
  void forEach(KeyRange keys, BiConsumer<byte[], Loss> visitor) {
    target.flush();
    target.forEach(
        KeyRange.closedOpen(tagged(keys.first()), tagged(keys.end())),
        (key, value) ->
            visitor.accept(
                Arrays.copyOfRange(key, 1, key.length - 1),
                key[key.length - 1] == GAP
                    ? new Gap(Long.parseLong(new String(value, UTF_8)))
                    : single(value)));
  }

  private static Single single(byte[] value) {
    String[] parts = new String(value, 1, value.length - 1, UTF_8).split("\n", 2);
    return new Single(
        value[0] == '+', parts[0], parts.length == 2 ? Optional.of(parts[1]) : Optional.empty());
  }

  private static byte[] tagged(byte[] key) {
    byte[] tagged = new byte[1 + key.length];
    tagged[0] = TAG;
    System.arraycopy(key, 0, tagged, 1, key.length);
    return tagged;
  }

  private static byte[] key(byte[] sourceKey, byte type) {
    byte[] key = Arrays.copyOf(tagged(sourceKey), sourceKey.length + 2);
    key[key.length - 1] = type;
    return key;
  }

  /** Removes the ledger from the new store. */
  public void clear() {
    if (used) {
      target.erase(KeyRange.prefix(new byte[] {TAG}));
    }
  }
}

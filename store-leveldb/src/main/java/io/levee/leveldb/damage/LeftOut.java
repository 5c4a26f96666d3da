package io.levee.leveldb.damage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.engine.Engine;
import io.levee.engine.EngineException;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.Seal;
import io.levee.store.NameResolver;
import java.util.Arrays;
import java.util.Optional;

/**
 * Lets a backup pass over the unreadable records that an operator has set aside. A note that names
 * the message takes the place of each value. It fails its checksum, so a reader takes it for the
 * same damage, and a restore can rebuild the counters and indexes as a repair does.
 */
public final class LeftOut implements ScanVisitor {

  private static final byte[] PREFIX = "levee-left-out ".getBytes(UTF_8);

  private final ScanVisitor target;
  private final SurvivingRecords records;
  private final RecordNames names;

  /** Passes a scan of {@code engine} on to {@code target}. All other damage stays as it is. */
  public LeftOut(Engine engine, ScanVisitor target) {
    this.target = target;
    records = new SurvivingRecords(engine);
    names = RecordNames.online(engine);
  }

  /** Returns a sentence for the operator if {@code value}, which may be null, is a note. */
  public static Optional<String> warning(byte[] key, byte[] value) {
    int end = PREFIX.length;
    if (value == null || Arrays.mismatch(value, PREFIX) != end || Seal.isIntact(key, value)) {
      return Optional.empty();
    }
    return Optional.of(
        "Left out, because it is unreadable and 'levee skip' has set it aside: %s."
            .formatted(new String(value, end, value.length - end, UTF_8)));
  }

  @Override
  public boolean visit(byte[] key, byte[] value) {
    return target.visit(key, Seal.isIntact(key, value) ? value : noteFor(key).orElse(value));
  }

  @Override
  public boolean unreadable(byte[] key, EngineException damage) {
    return target.visit(key, noteFor(key).orElseThrow(() -> damage));
  }

  private Optional<byte[]> noteFor(byte[] key) {
    boolean setAside =
        key[0] == KeyFamily.CHUNK.tag()
            ? isBodyInChannel(Keys.contentOf(key))
            : new MessageIds(records, NameResolver.NONE, 0).note(key).isPresent();
    return setAside
        ? Optional.of((new String(PREFIX, UTF_8) + names.describe(key)).getBytes(UTF_8))
        : Optional.empty();
  }

  private boolean isBodyInChannel(long contentId) {
    boolean[] found = {false};
    records
        .find(Keys.destination(DamagedRecords.CHANNEL), DestinationRecord::fromBytes)
        .ifPresent(channel ->
            records.scan(
                KeyShapes.ownedBy(KeyFamily.ENTRY, channel.id()),
                (key, value) -> {
                  found[0] =
                      Keys.sequenceOf(key) != Keys.FENCE
                          && EntryRecord.fromBytes(key, value).contentId() == contentId;
                  return !found[0];
                }));
    return found[0];
  }
}

package io.levee.leveldb.tools.check;

import static io.levee.leveldb.tools.check.findings.CheckFindings.destinationName;

import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.DeadLetterRecord;
import io.levee.leveldb.key.DestinationRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.IdentityRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.leveldb.tools.check.findings.Fingerprints;
import io.levee.store.DestinationOptions.Expiry;
import io.levee.store.Position;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * Compares the messages with their index records, in both directions. Records are looked up only
 * where the fingerprints of the two sides differ.
 */
final class IndexCheck {

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final DestinationCheck destinations;
  private final Fingerprints expected = new Fingerprints();
  private final Map<Integer, Long> redelivered = new HashMap<>();

  IndexCheck(SurvivingRecords records, CheckFindings findings, DestinationCheck destinations) {
    this.records = records;
    this.findings = findings;
    this.destinations = destinations;
  }

  /** Notes the index records that a stored message should have. */
  void noteMessage(Position position, EntryRecord entry) {
    long group = group(position.destinationId(), position.lane(), position.sequence());
    if (entry.identity().isPresent()) {
      byte[] key = Keys.identity(entry.identity().get(), position.destinationId());
      expected.add(group, Fingerprints.hash(group, key));
    }
    if (isExpiryIndexed(position, entry)) {
      expected.add(group, Fingerprints.hash(group, Keys.expiry(entry.expiresAtMillis(), position)));
    }
    if (entry.originId() != 0) {
      expected.add(group, Fingerprints.hash(group, letterKey(position, entry)));
    }
  }

  /** Notes a record, if it belongs to an index of messages. */
  void noteRecord(KeyFamily family, byte[] key, byte[] value) {
    target(family, key, value)
        .ifPresent(group -> expected.subtract(group, Fingerprints.hash(group, key)));
  }

  /** The group of the message that a record points to. */
  private static OptionalLong target(KeyFamily family, byte[] key, byte[] value) {
    if (family == KeyFamily.IDENTITY) {
      IdentityRecord place = IdentityRecord.fromBytes(key, value);
      return place.isDelayed()
          ? OptionalLong.empty()
          : OptionalLong.of(group(Keys.destinationOfIdentity(key), place.lane(), place.sequence()));
    }
    if (family == KeyFamily.EXPIRY && !Arrays.equals(key, Keys.expiryFence())) {
      Position position = Keys.positionOfExpiry(key);
      return OptionalLong.of(group(position.destinationId(), position.lane(), position.sequence()));
    }
    if (family == KeyFamily.DEAD_LETTER && Keys.sequenceOfDeadLetter(key) != Keys.FENCE) {
      DeadLetterRecord.fromBytes(key, value);
      return OptionalLong.of(
          group(Keys.channelOfDeadLetter(key), 0, Keys.sequenceOfDeadLetter(key)));
    }
    return OptionalLong.empty();
  }

  private static long group(int destinationId, int lane, long sequence) {
    return Fingerprints.hash((long) destinationId << Byte.SIZE | lane, sequence);
  }

  /** Checks that a live message has all its index records. */
  private void checkFrom(Position position, EntryRecord entry) {
    entry
        .identity()
        .map(identity -> Keys.identity(identity, position.destinationId()))
        .filter(identityKey -> leadsElsewhere(identityKey, position))
        .ifPresent(
            missing -> findings.add("the identity index does not point back to %s", position));
    if (isExpiryIndexed(position, entry)
        && records.isMissing(Keys.expiry(entry.expiresAtMillis(), position))) {
      findings.add("%s is missing from the expiry index", position);
    }
    if (entry.originId() != 0 && records.isMissing(letterKey(position, entry))) {
      findings.add(
          "%s is missing from the dead-letter index of %s",
          position, destinationName(entry.originId()));
    }
  }

  private static byte[] letterKey(Position position, EntryRecord entry) {
    return Keys.deadLetter(position.destinationId(), entry.originId(), position.sequence());
  }

  private boolean isExpiryIndexed(Position position, EntryRecord entry) {
    return entry.expiresAtMillis() != 0
        && entry.originId() == 0
        && destinations
            .destination(position.destinationId())
            .map(DestinationRecord::options)
            .filter(options -> options.expiry() != Expiry.KEEP)
            .isPresent();
  }

  private boolean leadsElsewhere(byte[] identityKey, Position position) {
    return records.isMissing(identityKey)
        || records
            .find(identityKey)
            .map(value -> IdentityRecord.fromBytes(identityKey, value))
            .filter(
                place -> place.lane() != position.lane() || place.sequence() != position.sequence())
            .isPresent();
  }

  /** Compares messages and indexes, once all were noted. */
  void run(EntryCheck entries) {
    if (records.isMissing(Keys.expiryFence())) {
      findings.add("the fence of the expiry index is missing");
    }
    if (expected.differ()) {
      entries.forEachStored((position, entry) -> {
        long group = group(position.destinationId(), position.lane(), position.sequence());
        if (expected.differ(group) && entries.isLive(position)) {
          checkFrom(position, entry);
        }
      });
      forEachSuspect(KeyFamily.IDENTITY, this::checkIdentity);
      forEachSuspect(KeyFamily.EXPIRY, (key, value) -> checkExpiry(key));
      forEachSuspect(KeyFamily.DEAD_LETTER, (key, value) -> checkDeadLetter(key));
    }
    checkRedeliveries();
  }

  private void forEachSuspect(KeyFamily family, BiConsumer<byte[], byte[]> check) {
    records.scan(
        Keys.family(family),
        (key, value) -> {
          OptionalLong group = target(family, key, value);
          if (group.isPresent() && expected.differ(group.getAsLong())) {
            check.accept(key, value);
          }
          return !findings.isFull();
        });
  }

  private void checkIdentity(byte[] key, byte[] value) {
    IdentityRecord place = IdentityRecord.fromBytes(key, value);
    byte[] entryKey = Keys.entry(Keys.destinationOfIdentity(key), place.lane(), place.sequence());
    if (records.isMissing(entryKey)) {
      findings.add("%s is in the identity index but its record is missing", entryKey);
    } else if (!findings.isNamed(entryKey) && records.find(entryKey).isEmpty()) {
      findings.add("%s is unreadable", entryKey);
    }
  }

  private void checkExpiry(byte[] key) {
    if (records.isMissing(Keys.entry(Keys.positionOfExpiry(key)))) {
      findings.add("%s has an expiry but its record is missing", Keys.positionOfExpiry(key));
    }
  }

  private void checkRedeliveries() {
    records.forEach(Keys.family(KeyFamily.REDELIVERY), (key, value) -> checkRedelivery(key));
    destinations.forEachCounters((id, record) -> {
      long found = redelivered.getOrDefault(id, 0L);
      if (record.redelivered() != found) {
        findings.add(
            "%s records %d redelivered messages but contains %d",
            destinationName(id), record.redelivered(), found);
      }
    });
  }

  private void checkRedelivery(byte[] key) {
    Position position = Keys.positionOf(key);
    if (records.isMissing(Keys.entry(position))) {
      findings.add("%s has a redelivery count but its record is missing", position);
    }
    destinations
        .counters(position.destinationId())
        .filter(record -> position.sequence() >= record.lanes().get(position.lane()).low())
        .ifPresent(record -> redelivered.merge(position.destinationId(), 1L, Long::sum));
  }

  private void checkDeadLetter(byte[] key) {
    byte[] entryKey = Keys.entry(Keys.channelOfDeadLetter(key), 0, Keys.sequenceOfDeadLetter(key));
    if (records.isMissing(entryKey)) {
      findings.add("%s is in the dead-letter index but its record is missing", entryKey);
    }
  }
}

package io.levee.leveldb.tools.check;

import io.levee.engine.KeyRange;
import io.levee.leveldb.damage.SurvivingRecords;
import io.levee.leveldb.key.DelayedEntryRecord;
import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.HeadRecord;
import io.levee.leveldb.key.KeyFamily;
import io.levee.leveldb.key.KeyShapes;
import io.levee.leveldb.key.Keys;
import io.levee.leveldb.key.PreparedRecord;
import io.levee.leveldb.tools.check.findings.CheckFindings;
import io.levee.leveldb.tools.check.findings.Fingerprints;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/** Compares the chunks of large bodies with the messages and unfinished streams that own them. */
final class BodyCheck {

  private static final int SEAL_BYTES = 4;

  private final SurvivingRecords records;
  private final CheckFindings findings;
  private final HeadRecord head;
  private final Fingerprints sizes = new Fingerprints();
  private boolean inContent;
  private long contentId;
  private long contentBytes;

  BodyCheck(SurvivingRecords records, CheckFindings findings, HeadRecord head) {
    this.records = records;
    this.findings = findings;
    this.head = head;
  }

  /** Notes the body of a message that is stored, delayed, to be erased, or prepared. */
  void noteOwner(EntryRecord entry) {
    if (entry.chunked() && entry.bodySize() > 0) {
      sizes.add(entry.contentId(), Fingerprints.hash(entry.contentId(), entry.bodySize()));
    }
  }

  /** Notes a chunk. They must come in key order. */
  void noteChunk(byte[] key, byte[] value) {
    if (!inContent || Keys.contentOf(key) != contentId) {
      endContent();
      inContent = true;
      contentId = Keys.contentOf(key);
    }
    contentBytes += value.length - SEAL_BYTES;
  }

  private void endContent() {
    if (inContent) {
      sizes.subtract(contentId, Fingerprints.hash(contentId, contentBytes));
      if (contentId >= head.nextContentId()) {
        findings.add("body %d has an ID that has not been allocated", contentId);
      }
    }
    contentBytes = 0;
  }

  /** Compares chunks and owners, once all were noted. */
  void run(EntryCheck entries) {
    endContent();
    records.scan(Keys.family(KeyFamily.UNFINISHED), this::noteUnfinished);
    sizes.forEachRound(findings, suspect -> compare(suspect, entries));
  }

  /** A stream owns as many bytes as it has written. */
  private boolean noteUnfinished(byte[] key, byte[] value) {
    long id = Keys.contentOf(key);
    chunkBytes(Keys.chunks(id, id), any -> true)
        .forEach((found, bytes) -> sizes.add(id, Fingerprints.hash(id, bytes)));
    return true;
  }

  private Map<Long, Long> chunkBytes(KeyRange chunks, LongPredicate wanted) {
    Map<Long, Long> bytes = new TreeMap<>();
    records.forEach(
        chunks,
        (key, value) -> {
          if (wanted.test(Keys.contentOf(key))) {
            bytes.merge(Keys.contentOf(key), (long) value.length - SEAL_BYTES, Long::sum);
          }
        });
    return bytes;
  }

  private void compare(LongPredicate suspect, EntryCheck entries) {
    Round round = new Round(suspect);
    entries.forEachStored((position, entry) -> round.check(position, entry));
    records.forEach(
        Keys.branches(KeyFamily.PREPARED),
        (key, value) -> round.check(key, PreparedRecord.fromBytes(key, value).entry()));
    records.forEach(
        Keys.family(KeyFamily.DELAYED_ENTRY),
        (key, value) -> {
          if (KeyShapes.isWellFormed(key)) {
            DelayedEntryRecord.jobOf(key, value).ifPresent(job -> round.check(key, job.entry()));
          }
        });
    if (Stream.of(KeyFamily.ENTRY, KeyFamily.PREPARED, KeyFamily.DELAYED_ENTRY)
        .noneMatch(findings::isDamaged)) {
      round.checkOwners();
    }
  }

  /** Compares the bodies whose fingerprints differ, one by one. */
  private final class Round {
    private final LongPredicate suspect;
    private final Map<Long, Long> found;
    private final Set<Long> owned = new HashSet<>();

    Round(LongPredicate suspect) {
      this.suspect = suspect;
      this.found = chunkBytes(Keys.family(KeyFamily.CHUNK), suspect);
    }

    void check(Object place, EntryRecord entry) {
      if (entry.chunked() && suspect.test(entry.contentId())) {
        owned.add(entry.contentId());
        long bytes = found.getOrDefault(entry.contentId(), 0L);
        if (bytes != entry.bodySize()) {
          findings.add(
              "the chunks of %s total %d bytes; expected %d", place, bytes, entry.bodySize());
        }
      }
    }

    void checkOwners() {
      for (long id : found.keySet()) {
        if (!owned.contains(id) && records.isMissing(Keys.unfinished(id))) {
          findings.add("the chunks of body %d belong to no message", id);
        }
      }
    }
  }
}

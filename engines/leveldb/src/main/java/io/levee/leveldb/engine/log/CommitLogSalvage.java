package io.levee.leveldb.engine.log;

import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
import io.levee.leveldb.engine.resync.DamageNotes;
import io.levee.leveldb.engine.resync.TolerantFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Reads whatever remains of a commit log, without changing a file. */
public final class CommitLogSalvage {

  /** Receives the operations in log order. Gaps show in the record numbers. */
  public interface Visitor extends OperationVisitor {

    /** The operations that follow, if any, are at or after this place. */
    void beginOperations(long segment, long offset);

    /** The record at {@code start} was reported whole. */
    void intactRecord(LogPosition start);

    /** A record was reported whole, but its number is unreadable. */
    void intactRecordWithoutNumber();

    /** The log is known to have reached {@code position}. */
    void reached(LogPosition position);
  }

  private final Path directory;
  private final BiPredicate<byte[], byte[]> isSealed;
  private final DamageNotes notes;
  private final NavigableMap<Long, Path> segments;
  private final Map<Long, SegmentHeader> headers = new HashMap<>();
  private final Map<Long, SegmentHeader> spares = new HashMap<>();
  private final NavigableMap<Long, SegmentRemains.Part> remains = new TreeMap<>();
  private final Optional<LogTail> tail;
  private final long storeId;
  private boolean endsInMark;

  /**
   * Reads the segment headers and the tail.
   *
   * @param knownStoreId the id in the index's checkpoint, if one is readable
   * @param isSealed verifies a value that has no checksum in the log
   */
  public CommitLogSalvage(
      Path directory,
      OptionalLong knownStoreId,
      BiPredicate<byte[], byte[]> isSealed,
      DamageNotes notes)
      throws IOException {
    this.directory = directory;
    this.isSealed = isSealed;
    this.notes = notes;
    this.segments = new TreeMap<>(NumberedFiles.in(directory, NumberedFiles.SEGMENT));
    for (Map.Entry<Long, Path> segment : segments.entrySet()) {
      readHeader(segment.getValue())
          .filter(header -> header.number() == segment.getKey())
          .ifPresentOrElse(
              header -> headers.put(header.number(), header),
              () -> notes.add(segment.getValue(), "has a damaged header"));
    }
    Path tailFile = directory.resolve(StoreDirectory.TAIL);
    Optional<LogTail> found = LogTail.decode(readStart(tailFile, LogTail.MARKED_BYTES));
    this.storeId = knownStoreId.orElseGet(() -> likeliestStoreId(found));
    this.tail = found.filter(known -> known.storeId() == storeId);
    headers.values().removeIf(this::isForeign);
    addSpares();
    if (tail.isEmpty() && !segments.isEmpty()) {
      String state = Files.exists(tailFile) ? "is damaged" : "is missing";
      notes.add(tailFile, state + ", so the end of the commit log was not checked");
    }
  }

  public long storeId() {
    return storeId;
  }

  /** The segment files that exist, by number, with the freed ones that are still intact. */
  public NavigableMap<Long, Path> segments() {
    return segments;
  }

  /** The numbers of the segments that exist and were not freed. */
  public Set<Long> unfreedSegments() {
    Set<Long> numbers = new HashSet<>(segments.keySet());
    numbers.removeAll(spares.keySet());
    return numbers;
  }

  /** The number of the newest segment, which may be missing; 0 if there is no log. */
  public long newestSegment() {
    long last = segments.isEmpty() ? 0 : segments.lastKey();
    return Math.max(last, tail.map(known -> known.written().segment()).orElse(0L));
  }

  /** Whether the newest segment is missing, or shorter than it is known to have been. */
  public boolean hasLostItsEnd(LongFunction<OptionalLong> lengths) throws IOException {
    long newest = newestSegment();
    Path file = segments.get(newest);
    return newest > 0
        && (file == null
            || Files.size(file) < end(newest, lengths.apply(newest)).written().orElse(0)
            || Files.size(file) < lengths.apply(newest).orElse(0));
  }

  /**
   * Whether neither the tail nor an end mark shows where the log ended, so that records or whole
   * segments may have followed. Valid after {@link #read}.
   */
  public boolean hasUnprovenEnd() {
    return tail.isEmpty() && !segments.isEmpty() && !endsInMark;
  }

  /** The start of the newest segments that follow each other without a missing one. */
  public Optional<LogPosition> startOfNewestRun() {
    long first = segments.isEmpty() ? 0 : segments.lastKey();
    while (segments.containsKey(first - 1)) {
      first--;
    }
    return Optional.ofNullable(headers.get(first)).map(CommitLogSalvage::start);
  }

  /** Adds what is left of freed segments in reused files, which may have copies of lost entries. */
  public void findRemains(BiConsumer<byte[], byte[]> valuesOfUnknownAge) throws IOException {
    for (SegmentHeader header : headers.values()) {
      long from = end(header.number(), OptionalLong.empty()).written().orElse(SegmentHeader.BYTES);
      for (SegmentRemains.Part part :
          SegmentRemains.in(
              segments.get(header.number()), header, from, isSealed, valuesOfUnknownAge)) {
        if (!segments.containsKey(part.segment())) {
          remains.put(part.segment(), part);
        }
      }
    }
  }

  /**
   * Reports everything from {@code from} on.
   *
   * @param lengths the length of a segment according to the index
   * @return false if the log ends in a damaged record that may have been confirmed
   */
  public boolean read(LogPosition from, LongFunction<OptionalLong> lengths, Visitor visitor)
      throws IOException {
    boolean whole = true;
    NavigableSet<Long> numbers = new TreeSet<>(segments.keySet());
    numbers.addAll(remains.keySet());
    for (long segment : numbers.tailSet(from.segment(), true)) {
      long start = segment == from.segment() ? from.offset() : SegmentHeader.BYTES;
      if (remains.containsKey(segment)) {
        start = Math.max(start, remains.get(segment).start());
      }
      if (segment > from.segment() && headers.containsKey(segment)) {
        visitor.reached(start(headers.get(segment)));
      }
      try (SegmentSalvage salvage =
          new SegmentSalvage(this, segment, end(segment, lengths.apply(segment)), visitor)) {
        whole = salvage.read(start);
        endsInMark = salvage.reachedEndMark();
      }
    }
    tail.ifPresent(known -> visitor.reached(known.written()));
    return whole; // whatever the tail says: after a power cut it may be older than the last sync
  }

  /** Reads a value without the usual reader. It is intact if its checksum or its seal matches. */
  public Optional<byte[]> readDamaged(byte[] key, ValuePointer pointer) throws IOException {
    Path path = segments.get(pointer.segment());
    byte[] value = readUnverified(pointer).orElse(null);
    if (value != null && hasChecksumOf(key, pointer, value)) {
      return Optional.of(value); // in a freed segment, which has another name now
    }
    if (value != null && isSealed.test(key, value)) {
      notes.add(
          file(pointer.segment()).orElseThrow(),
          "has a damaged checksum at offset " + (pointer.offset() + value.length));
      return Optional.of(value);
    }
    if (path == null) {
      notes.addIfFirst(path(pointer.segment()), "is missing");
    } else {
      notes.add(
          path,
          value == null ? "is truncated" : "has a damaged value at offset " + pointer.offset());
    }
    return Optional.empty();
  }

  /** Whether {@link #readDamaged} would return a value. Notes no damage. */
  public boolean isReadable(byte[] key, ValuePointer pointer) throws IOException {
    byte[] value = readUnverified(pointer).orElse(null);
    return value != null && (isSealed.test(key, value) || hasChecksumOf(key, pointer, value));
  }

  /** The bytes at {@code pointer} as they are; empty if the segment is missing or too short. */
  public Optional<byte[]> readUnverified(ValuePointer pointer) throws IOException {
    return read(pointer.segment(), pointer.offset(), pointer.length());
  }

  /** Whether the checksum that follows the value at {@code pointer} is that of {@code value}. */
  public boolean hasChecksumOf(byte[] key, ValuePointer pointer, byte[] value) throws IOException {
    int computed =
        new RecordFormat(storeId)
            .valueChecksum(pointer.segment(), pointer.offset(), key, ByteBuffer.wrap(value));
    return read(pointer.segment(), pointer.offset() + pointer.length(), Integer.BYTES)
        .filter(stored -> ByteBuffer.wrap(stored).getInt() == computed)
        .isPresent();
  }

  private Optional<byte[]> read(long segment, long offset, int length) throws IOException {
    Optional<Path> path = file(segment);
    if (path.isEmpty() || (remains.containsKey(segment) && offset < remains.get(segment).start())) {
      return Optional.empty();
    }
    try (TolerantFile file = new TolerantFile(path.get())) {
      return length < 0 || offset + length > file.size()
          ? Optional.empty()
          : Optional.of(file.read(offset, length));
    }
  }

  /** The file of a segment, which may be missing. */
  public Path path(long segment) {
    return SegmentFiles.path(directory, segment);
  }

  /** The segments that were certainly freed, because a spare or a reused file has their records. */
  public static Set<Long> freedSegments(Path directory) throws IOException {
    CommitLogSalvage log =
        new CommitLogSalvage(
            directory, OptionalLong.empty(), (key, value) -> false, new DamageNotes());
    log.findRemains((key, value) -> {});
    Set<Long> freed = new HashSet<>(log.spares.keySet());
    freed.removeIf(segment -> !log.segments.get(segment).getParent().equals(directory));
    freed.addAll(log.remains.keySet());
    return freed;
  }

  /** The file that holds a segment or its remains. */
  Optional<Path> file(long segment) {
    return Optional.ofNullable(remains.get(segment))
        .map(SegmentRemains.Part::file)
        .or(() -> Optional.ofNullable(segments.get(segment)));
  }

  BiPredicate<byte[], byte[]> isSealed() {
    return isSealed;
  }

  DamageNotes notes() {
    return notes;
  }

  /** A freed segment keeps its contents until it is reused, and can close a gap in the log. */
  private void addSpares() throws IOException {
    long newest = newestSegment();
    List<Path> files = new ArrayList<>(NumberedFiles.in(directory, NumberedFiles.SPARE).values());
    Path kept = directory.resolve(KeptFiles.DIRECTORY);
    if (Files.isDirectory(kept)) {
      files.addAll(NumberedFiles.in(kept, NumberedFiles.SEGMENT).values());
    }
    for (Path spare : files) {
      readHeader(spare)
          .filter(header -> header.storeId() == storeId && header.number() < newest)
          .filter(header -> segments.putIfAbsent(header.number(), spare) == null)
          .ifPresent(header -> spares.put(header.number(), header));
    }
    headers.putAll(spares);
  }

  private SegmentSalvage.End end(long segment, OptionalLong indexed) {
    SegmentHeader next = headers.get(segment + 1);
    SegmentRemains.Part part = remains.get(segment);
    if (part != null) {
      long end = next == null ? part.end() : Math.min(part.limit(), next.previousEnd());
      return new SegmentSalvage.End(OptionalLong.of(end), true, Long.MAX_VALUE, false);
    }
    if (next != null) {
      return new SegmentSalvage.End(
          OptionalLong.of(next.previousEnd()), true, Long.MAX_VALUE, false);
    }
    if (tail.isPresent() && tail.get().written().segment() == segment) {
      LogTail known = tail.get();
      return new SegmentSalvage.End(
          OptionalLong.of(known.written().offset()),
          false,
          known.syncedOffset(),
          known.endMarked() && segment == newestSegment());
    }
    return new SegmentSalvage.End(indexed, false, indexed.orElse(0), false);
  }

  private boolean isForeign(SegmentHeader header) {
    if (header.storeId() != storeId) {
      notes.add(path(header.number()), "belongs to another store");
    }
    return header.storeId() != storeId;
  }

  private long likeliestStoreId(Optional<LogTail> found) {
    return headers.values().stream()
        .collect(Collectors.groupingBy(SegmentHeader::storeId, Collectors.counting()))
        .entrySet()
        .stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .or(() -> found.map(LogTail::storeId))
        .orElse(0L);
  }

  private static LogPosition start(SegmentHeader header) {
    return new LogPosition(header.number(), SegmentHeader.BYTES, header.firstRecord());
  }

  static Optional<SegmentHeader> readHeader(Path file) throws IOException {
    return SegmentHeader.decode(readStart(file, SegmentHeader.BYTES));
  }

  private static ByteBuffer readStart(Path path, int bytes) throws IOException {
    if (!Files.exists(path)) {
      return ByteBuffer.allocate(0);
    }
    try (TolerantFile file = new TolerantFile(path)) {
      return ByteBuffer.wrap(file.read(0, bytes));
    }
  }
}

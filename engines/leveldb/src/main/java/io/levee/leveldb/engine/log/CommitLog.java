package io.levee.leveldb.engine.log;

import static java.nio.file.StandardOpenOption.WRITE;

import io.levee.engine.Batch;
import io.levee.engine.KeyRange;
import io.levee.leveldb.engine.directory.PositionalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends batches to the newest segment. Used by one thread at a time, and only closed after any
 * call has failed.
 *
 * <p>A segment is synced before the next one begins, so only the newest can have a torn end. Each
 * opening begins a new segment, because a former owner may still write to the previous one.
 */
public final class CommitLog implements AutoCloseable {

  /**
   * The settings of the log.
   *
   * @param segmentBytes a segment ends before the record that would make it longer, unless that is
   *     its first record
   * @param loggedKeys the keys whose values may stay in the log instead of being copied to the
   *     index
   * @param loggedBytes the minimum length of such a value
   */
  public record Settings(long segmentBytes, KeyRange loggedKeys, int loggedBytes) {}

  private static final Logger LOG = LoggerFactory.getLogger(CommitLog.class);

  private static final int BUFFER_BYTES = 256 << 10;
  private static final int PAGE_BYTES = 4 << 10;
  private static final int PREALLOCATION_BYTES = 256 << 10;

  /** Preallocating with zeros pays off only for syncs up to this size. */
  private static final int SMALL_SYNC_BYTES = 64 << 10;

  private static final int SMALL_SYNCS_BEFORE_ZEROS = 8;

  private final Path directory;
  private final long storeId;
  private final long segmentBytes;
  private final SegmentPool pool;
  private final RecordWriter writer;
  private final BackgroundSync backgroundSync = new BackgroundSync();
  private final SortedMap<Long, Long> sealedLengths;
  private final AtomicLong appendedBytes = new AtomicLong();
  private final Deque<PendingRecord> pending = new ArrayDeque<>();
  private final Deque<PositionalFile> syncFiles = new ArrayDeque<>();
  private final Deque<PositionalFile> idleSyncFiles = new ArrayDeque<>();
  private PositionalFile tail;
  private PositionalFile segment;
  private Path segmentPath;
  private LogPosition position;
  private long syncedOffset;
  private long fileBytes;
  private long smallSyncsInARow;
  private volatile long unusedBytes;

  private CommitLog(Path directory, LogRecovery recovered, Settings settings) throws IOException {
    this.directory = directory;
    this.storeId = recovered.storeId();
    this.segmentBytes = settings.segmentBytes();
    this.pool = new SegmentPool(directory);
    this.sealedLengths = new TreeMap<>(recovered.lengths());
    this.writer =
        new RecordWriter(
            storeId,
            settings.loggedKeys(),
            settings.loggedBytes(),
            (int) Math.min(BUFFER_BYTES, segmentBytes));
  }

  /**
   * Whether {@link #begin} is safe. It needs a kernel that reports a writeback error to every open
   * file, as Linux does since 4.17.
   */
  public static boolean canOverlapSyncs(String osName, String osVersion) {
    Matcher version = Pattern.compile("(\\d{1,4})\\.(\\d{1,3})").matcher(osVersion);
    return osName.equals("Linux")
        && version.lookingAt()
        && Integer.parseInt(version.group(1)) * 1000 + Integer.parseInt(version.group(2)) >= 4017;
  }

  /** Makes what was recovered durable and continues after it in a new segment. */
  public static CommitLog open(Path directory, LogRecovery recovered, Settings settings)
      throws IOException {
    recovered.syncReplayed(directory);
    CommitLog log = new CommitLog(directory, recovered, settings);
    log.beginSegmentAfter(recovered.end());
    try {
      log.tail = log.currentTail().install(directory);
    } catch (IOException e) {
      log.segment.close();
      throw e;
    }
    return log;
  }

  /**
   * Appends {@code batch} as one record and reports its operations to {@code visitor}. When this
   * returns, the record survives the process; with {@code sync} it also survives a power cut.
   */
  public void append(Batch batch, boolean sync, OperationVisitor visitor) throws IOException {
    confirmAll();
    write(batch, sync, visitor);
    if (sync) {
      sync();
    } else {
      writeTail();
    }
  }

  /**
   * As {@link #append}, but leaves the sync to {@link PendingRecord#awaitSyncs}. An empty batch
   * writes no record.
   */
  public PendingRecord begin(Batch batch, boolean sync, OperationVisitor visitor)
      throws IOException {
    if (!batch.isEmpty()) {
      write(batch, sync, visitor);
    }
    Optional<PositionalFile> file = sync ? takeSyncFile() : Optional.empty();
    PendingRecord record = new PendingRecord(position, file, pending);
    pending.add(record);
    return record;
  }

  /**
   * Returns an idle file descriptor for one sync. Linux reports a writeback error once per open
   * file, so if two concurrent syncs shared one, one of them could wrongly succeed. If none is
   * idle, this syncs the log at once and returns empty.
   */
  private Optional<PositionalFile> takeSyncFile() throws IOException {
    if (!idleSyncFiles.isEmpty()) {
      return Optional.of(idleSyncFiles.remove());
    }
    openSyncFile();
    sync(); // also reports the errors from before that open, which the new file may not see
    return Optional.empty();
  }

  private void openSyncFile() {
    try {
      syncFiles.add(PositionalFile.open(segmentPath, WRITE));
      idleSyncFiles.add(syncFiles.getLast());
    } catch (IOException e) { // such as too many open files
      LOG.debug("Cannot open {} again, so fewer syncs overlap.", segmentPath, e);
    }
  }

  /** Records that {@code record} and all before it are complete. Runs or awaits their syncs. */
  public void confirm(PendingRecord record) throws IOException {
    if (!pending.contains(record)) {
      return;
    }
    record.awaitSyncs();
    while (pending.contains(record)) {
      PendingRecord oldest = pending.remove();
      if (oldest.syncedFile().isPresent()) {
        syncedOffset = oldest.end().offset();
        idleSyncFiles.add(oldest.syncedFile().get());
      }
    }
    // The tail omits later records: they are unconfirmed, so losing one in a power cut loses no
    // commit.
    tail.write(new LogTail(storeId, record.end(), syncedOffset, true).encode(), 0);
  }

  private void confirmAll() throws IOException {
    if (!pending.isEmpty()) {
      confirm(pending.getLast());
    }
  }

  private void closeSyncFiles() throws IOException {
    idleSyncFiles.clear();
    while (!syncFiles.isEmpty()) {
      syncFiles.remove().close();
    }
  }

  private void write(Batch batch, boolean sync, OperationVisitor visitor) throws IOException {
    int bytes = writer.recordBytes(batch);
    if (position.offset() + bytes > segmentBytes && position.offset() > SegmentHeader.BYTES) {
      roll();
    }
    int unsynced = Math.toIntExact(position.offset() - syncedOffset);
    position = writer.write(batch, bytes, position, unsynced, segment::write, visitor);
    if (sync && position.offset() - syncedOffset <= SMALL_SYNC_BYTES) {
      preallocate();
    } else if (position.offset() - syncedOffset > SMALL_SYNC_BYTES) {
      smallSyncsInARow = 0;
    }
    fileBytes = Math.max(fileBytes, position.offset());
    unusedBytes = fileBytes - position.offset();
    appendedBytes.addAndGet(bytes);
    if (!sync) {
      backgroundSync.written(segment, position, bytes);
    }
  }

  /** Keeps the next small syncs inside allocated blocks. */
  private void preallocate() throws IOException {
    // Between large writes, zeros would be overwritten at once, and slow those writes down.
    if (++smallSyncsInARow >= SMALL_SYNCS_BEFORE_ZEROS
        && position.offset() > fileBytes
        && position.offset() < segmentBytes) {
      fileBytes = Math.min(segmentBytes, position.offset() + PREALLOCATION_BYTES);
      writeZeros(position.offset() + RecordFormat.END_MARK_BYTES, fileBytes);
    }
  }

  /**
   * Writes page by page. Linux may cache one larger write as one folio, and then write all of it at
   * every sync.
   */
  private void writeZeros(long from, long to) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(PAGE_BYTES);
    for (long at = from; at < to; at += zeros.limit()) {
      segment.write(zeros.clear().limit((int) Math.min(to - at, PAGE_BYTES - at % PAGE_BYTES)), at);
    }
  }

  /** Makes all appended records survive a power cut. */
  public void sync() throws IOException {
    confirmAll();
    backgroundSync.finish();
    if (syncedOffset < position.offset()) {
      segment.sync();
      syncedOffset = position.offset();
      writeTail();
    }
  }

  /**
   * Throws unless the newest segment still exists at its path. Called after a write and before its
   * confirmation. A new owner invalidates the old owner's paths before it reads the log, so it sees
   * every write that passes this check.
   */
  public void requireOwned() throws IOException {
    if (!Files.exists(segmentPath)) {
      throw new NoSuchFileException(
          segmentPath.toString(), null, "the newest segment was removed while the store was open");
    }
  }

  /** Seals the newest segment and begins the next. */
  public void roll() throws IOException {
    sync();
    int overlapping = syncFiles.size();
    closeSyncFiles();
    LogPosition end = position;
    long sealedBytes = fileBytes;
    try (PositionalFile sealed = segment) {
      sealedLengths.put(end.segment(), end.offset());
      beginSegmentAfter(end);
      writeTail();
      tail.sync();
      // Erase the end mark, so that this segment is not mistaken for the newest if the next one is
      // lost.
      long markBytes = Math.min(RecordFormat.END_MARK_BYTES, sealedBytes - end.offset());
      sealed.write(ByteBuffer.allocate((int) markBytes), end.offset());
      sealed.truncate(sealedBytes);
    }
    for (int i = 0; i < overlapping; i++) {
      openSyncFile(); // before the first record, so that no sync has to wait for it
    }
    // A file that one huge batch filled is too large to keep as a spare.
    if (sealedBytes <= 2 * segmentBytes) {
      pool.allowReuse(end.segment(), end.offset(), sealedBytes);
    }
  }

  private void beginSegmentAfter(LogPosition end) throws IOException {
    long number = end.segment() + 1;
    segment = pool.create(new SegmentHeader(storeId, number, end.nextRecord(), end.offset()));
    segmentPath = SegmentFiles.path(directory, number);
    position = new LogPosition(number, SegmentHeader.BYTES, end.nextRecord());
    syncedOffset = position.offset();
    fileBytes = segment.size();
    unusedBytes = fileBytes - position.offset();
  }

  private LogTail currentTail() {
    return new LogTail(storeId, position, syncedOffset, true);
  }

  private void writeTail() throws IOException {
    tail.write(currentTail().encode(), 0);
  }

  /** The end of the last record. */
  public LogPosition position() {
    return position;
  }

  /** The lengths of the segments that were sealed or replayed since the last call. */
  public SortedMap<Long, Long> takeSealedLengths() {
    SortedMap<Long, Long> taken = new TreeMap<>(sealedLengths);
    sealedLengths.clear();
    return taken;
  }

  /** Returns the pool that frees segments. May be called on any thread. */
  public SegmentPool pool() {
    return pool;
  }

  /** The bytes of the segments' files after their last records. For any thread. */
  public long unusedBytes() {
    return unusedBytes + pool.unusedBytes();
  }

  /** The bytes appended since the log was opened. For any thread. */
  public long appendedBytes() {
    return appendedBytes.get();
  }

  /** Syncs the log and its tail and gives unused space back. Only {@link #close} may follow. */
  public void finish() throws IOException {
    sync();
    tail.truncate(LogTail.BYTES); // the tail is exact now, so the end mark can go
    tail.sync();
    segment.truncate(position.offset());
    pool.releaseUnused(0);
  }

  @Override
  public void close() throws IOException {
    PositionalFile tailFile = tail;
    PositionalFile segmentFile = segment;
    try (tailFile;
        segmentFile) {
      closeSyncFiles();
    }
  }
}

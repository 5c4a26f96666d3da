package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.SessionFrame.readBytes;
import static io.levee.leveldb.engine.session.SessionFrame.writeBytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.backup.LocalSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the {@linkplain SessionFrame calls} of one session. It deletes a call before it runs it,
 * and a client that gives up deletes it too, so a call runs at most once and only if it is wanted.
 */
final class SessionServer {

  private static final Logger log = LoggerFactory.getLogger(SnapshotServer.class);

  private static final int MAX_MESSAGE_CHARS = 4_000;
  private static final int REQUEST_LINES = 2 + Spool.MAX_KNOWN_PIECES;
  private static final int REQUEST_LINE_BYTES = 74;

  private final Path directory;
  private final Spool spool;
  private final LocalSnapshot disk;
  private final SessionSource source;
  private final Duration timeout;
  private final BooleanSupplier stopping;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private Purpose purpose; // null until the request is understood
  private long number; // of the part that the client waits for
  private boolean clientGone;
  private volatile boolean ended;

  SessionServer(
      Path directory,
      Spool spool,
      LocalSnapshot disk,
      SessionSource source,
      Duration timeout,
      BooleanSupplier stopping) {
    this.directory = directory;
    this.spool = spool;
    this.disk = disk;
    this.source = source;
    this.timeout = timeout;
    this.stopping = stopping;
  }

  /** Serves the request until the client ends, or tells it why not. */
  void run(SenderSlots slots, CatchUp catchUp) {
    try {
      Set<String> known = readRequest();
      if (purpose == Purpose.CATCH_UP) {
        String obstacle = shortened(catchUp.await().orElse(""));
        send(SessionFrame.of(SessionFrame.SUCCESS, out -> out.writeUTF(obstacle)));
        return;
      }
      slots.acquire(purpose, directory);
      try (SessionSource.View view = source.views().get()) {
        log.info(
            "Another process is {} the store in {}.",
            purpose == Purpose.BACKUP ? "backing up" : "inspecting",
            directory);
        serve(
            view,
            new PieceCursor(
                view, known, purpose == Purpose.BACKUP ? source.backupFilter() : all -> all));
      } finally {
        slots.release(purpose);
      }
    } catch (EngineException e) {
      fail(e.code(), e.detail());
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      fail(Code.FAILED, "The process that has " + directory + " open cannot answer: " + e);
    } finally {
      ended = true;
    }
  }

  /** Sets the purpose, and returns the names of the pieces that the client has. */
  private Set<String> readRequest() throws IOException {
    byte[] request = Spool.read(spool.request(), REQUEST_LINES * REQUEST_LINE_BYTES);
    List<String> lines = new String(request, ISO_8859_1).lines().limit(REQUEST_LINES).toList();
    purpose =
        Stream.of(Purpose.values())
            .filter(it -> Collections.indexOfSubList(lines, it.requestLines()) == 0)
            .findFirst()
            .orElseThrow(() -> Spool.otherRelease(directory));
    return new HashSet<>(lines.subList(2, lines.size()));
  }

  /** Call after {@link #run}. A client that is still there reads the last parts, and cleans up. */
  void cleanUp() throws IOException {
    for (long since = System.nanoTime(); !clientGone && !stopping.getAsBoolean(); ) {
      spool.pause(since);
      // The client of another release may hold no lock.
      clientGone =
          isLate(since)
              || !(purpose == null
                  ? Spool.exists(spool.request())
                  : ClientLock.isHeld(spool.request()));
    }
    if (clientGone || !Spool.exists(spool.request())) {
      spool.delete();
    }
  }

  private void serve(SessionSource.View view, PieceCursor pieces) throws IOException {
    long usableAtStart = disk.usableBytes().getAsLong();
    send(SessionFrame.of(SessionFrame.SUCCESS, out -> out.writeLong(disk.reserveBytes())));
    while (awaitCall(usableAtStart)) {
      byte[] answer;
      try {
        answer = answer(claimCall(), view, pieces);
      } catch (EngineException e) { // one unreadable value leaves the others readable
        answer = failure(e.code(), e.detail(), Optional.of(e.key().orElseThrow(() -> e)));
      } catch (IOException | IllegalArgumentException e) {
        throw new EngineException(
            Code.MISUSE,
            "The store in %s has refused a malformed request: %s."
                .formatted(directory, e.getMessage() == null ? "it is cut short" : e.getMessage()),
            e);
      }
      send(answer);
    }
  }

  /** Returns false once the client has ended. */
  private boolean awaitCall(long usableAtStart) throws IOException {
    for (long since = System.nanoTime(); ; spool.pause(since)) {
      requireRunning();
      disk.requireRoom(usableAtStart);
      if (Spool.exists(spool.call(number))) {
        return true;
      }
      if (!ClientLock.isHeld(spool.request())) {
        clientGone = true;
        return false;
      }
      if (isLate(since)) {
        clientGone = true;
        throw new EngineException(
            Code.FAILED, "The other process has read nothing for " + timeout.toSeconds() + " s.");
      }
    }
  }

  private boolean isLate(long sinceNanos) {
    return System.nanoTime() - sinceNanos > timeout.toNanos();
  }

  private void requireRunning() {
    if (stopping.getAsBoolean()) {
      throw new EngineException(
          Code.CLOSED,
          "The store in %s was closed during the %s. Run the command again."
              .formatted(directory, purpose.word()));
    }
  }

  /** Below its floor the engine would stop. */
  private void requireSpoolRoom(int bytes) {
    long usable = disk.usableBytes().getAsLong();
    if (usable - bytes - SessionFrame.MAX_PAGE_BYTES < disk.floorBytes()) {
      throw new EngineException(
          Code.DISK_FULL,
          ("Only %d bytes are free on the disk of %s, too few to pass the backup to another"
                  + " process. Free some space, or back up through JMX.")
              .formatted(usable, directory));
    }
  }

  private DataInputStream claimCall() throws IOException {
    byte[] call;
    try {
      call = Spool.read(spool.call(number), SessionFrame.MAX_CALL_BYTES + 1);
      Files.delete(spool.call(number));
    } catch (NoSuchFileException e) {
      throw new EngineException(Code.FAILED, "The other process has withdrawn its request.", e);
    }
    if (call.length > SessionFrame.MAX_CALL_BYTES) {
      throw new IOException("it has more than " + SessionFrame.MAX_CALL_BYTES + " bytes");
    }
    return SessionFrame.open(call);
  }

  private byte[] answer(DataInputStream call, SessionSource.View view, PieceCursor pieces)
      throws IOException {
    byte kind = call.readByte();
    return SessionFrame.of(
        buffer,
        SessionFrame.SUCCESS,
        out -> {
          switch (kind) {
            case SessionFrame.PAGE -> writePage(call, view, out);
            case SessionFrame.NEXT_PIECES -> {
              pieces.writeNext(out);
              requireSpoolRoom(out.size());
            }
            case SessionFrame.SIZE ->
                out.writeLong(
                    source
                        .sizes()
                        .applyAsLong(KeyRange.closedOpen(readBytes(call), readBytes(call))));
            case SessionFrame.EDIT -> writeBytes(out, edit(readBytes(call)));
            default -> throw new IOException("its kind " + kind + " is unknown");
          }
        });
  }

  private static void writePage(DataInputStream call, SessionSource.View view, DataOutputStream out)
      throws IOException {
    byte[] first = readBytes(call);
    KeyRange needed = KeyRange.closedOpen(first, readBytes(call));
    KeyRange ahead = KeyRange.closedOpen(first, readBytes(call));
    PageCollector page =
        new PageCollector(Math.min(call.readInt(), SessionFrame.MAX_PAGE_BYTES), ahead.end());
    try {
      view.scan(ahead, page);
    } catch (EngineException e) { // damage counts only when the client needs that entry
      if (page.entries.isEmpty()) {
        page.end = needed.end();
        view.scan(needed, page);
      } else {
        byte[] last = page.entries.get(page.entries.size() - 2);
        page.end = Arrays.copyOf(last, last.length + 1);
      }
    }
    for (int i = 0; i < page.entries.size(); i += 2) {
      out.writeBoolean(true);
      writeBytes(out, page.entries.get(i));
      writeBytes(out, page.entries.get(i + 1));
    }
    out.writeBoolean(false);
    writeBytes(out, page.end);
  }

  /** Collects keys and values up to a size, but at least one entry. */
  private static final class PageCollector implements ScanVisitor {
    private final List<byte[]> entries = new ArrayList<>();
    private long room;
    private byte[] end;

    PageCollector(int bytes, byte[] end) {
      this.room = bytes;
      this.end = end;
    }

    @Override
    public boolean visit(byte[] key, byte[] value) {
      room -= key.length + value.length;
      if (room < 0 && !entries.isEmpty()) {
        end = key;
        return false;
      }
      entries.add(key);
      entries.add(value);
      return true;
    }
  }

  /** Runs on a thread of its own: a closing engine waits for this one, and blocks the edit. */
  private byte[] edit(byte[] edit) throws IOException {
    CompletableFuture<byte[]> result =
        CompletableFuture.supplyAsync(
            () -> source.edits().apply(edit, this::isWanted),
            task -> Thread.ofPlatform().daemon().name("levee-edit").start(task));
    for (long since = System.nanoTime(); !result.isDone(); spool.pause(since)) {
      requireRunning();
      if (!isWanted()) {
        clientGone = true;
        throw new EngineException(Code.FAILED, "The other process has ended during an edit.");
      }
    }
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof EngineException refusal ? refusal : e;
    }
  }

  /** Synchronized, because one thread's probe of the lock would look like a client to another. */
  private synchronized boolean isWanted() {
    try {
      return !ended && !stopping.getAsBoolean() && ClientLock.isHeld(spool.request());
    } catch (IOException e) {
      log.warn("Cannot tell whether the client of an edit in {} still waits", directory, e);
      return false;
    }
  }

  private void send(byte[] part) throws IOException {
    spool.writePart(number, part);
    number++;
  }

  private static String shortened(String message) {
    return message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS));
  }

  private static byte[] failure(Code code, String message, Optional<byte[]> key)
      throws IOException {
    return SessionFrame.of(
        SessionFrame.FAILURE,
        out -> {
          out.writeUTF(code.name());
          out.writeUTF(shortened(message));
          if (key.isPresent()) {
            writeBytes(out, key.get());
          }
        });
  }

  private void fail(Code code, String message) {
    log.warn("A request to the store in {} failed: {}", directory, shortened(message));
    if (clientGone) {
      return;
    }
    try {
      send(failure(code, message, Optional.empty()));
    } catch (IOException e) {
      log.warn("Cannot report that failure to the other process: {}", e.toString());
      clientGone = true;
    }
  }
}

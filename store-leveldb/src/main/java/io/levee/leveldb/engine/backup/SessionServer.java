package io.levee.leveldb.engine.backup;

import static io.levee.leveldb.engine.backup.SessionFrame.readBytes;
import static io.levee.leveldb.engine.backup.SessionFrame.writeBytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the {@linkplain SessionFrame calls} of one session. It deletes a call before it runs it,
 * and a client that gives up deletes it too, so a call runs at most once and only if it is wanted.
 */
final class SessionServer {

  private static final Logger log = LoggerFactory.getLogger(SnapshotServer.class);

  private static final int MAX_MESSAGE_CHARS = 4_000;

  private final Path directory;
  private final Spool spool;
  private final LocalSnapshot disk;
  private final SessionSource source;
  private final Duration timeout;
  private final BooleanSupplier stopping;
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

  /** Whether the request asks for a session. A sender reports why it cannot be read. */
  static boolean isRequested(Spool spool, String request) {
    try {
      byte[] start = read(spool.request(), request.length() + 1);
      return new String(start, ISO_8859_1).equals(request);
    } catch (IOException e) {
      log.debug("Cannot read {}", spool.request(), e);
      return false;
    }
  }

  private static byte[] read(Path file, int limit) throws IOException {
    if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) { // opening a pipe would block
      throw new IOException(file.getFileName() + " is not a regular file");
    }
    try (InputStream in = Files.newInputStream(file, NOFOLLOW_LINKS)) {
      return in.readNBytes(limit);
    }
  }

  /** Returns whether the client may still read the last part. */
  boolean run(SenderSlots slots) {
    try {
      slots.acquire(Purpose.INSPECTION, directory);
      try (SessionSource.View view = source.views().get()) {
        log.info("Another process is inspecting the store in {}.", directory);
        serve(view);
      } finally {
        slots.release(Purpose.INSPECTION);
      }
    } catch (EngineException e) {
      fail(e.code(), e.detail());
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      fail(Code.FAILED, "The process that has " + directory + " open cannot answer: " + e);
    } finally {
      ended = true;
    }
    return !clientGone;
  }

  private void serve(SessionSource.View view) throws IOException {
    long usableAtStart = disk.usableBytes().getAsLong();
    send(SessionFrame.of(SessionFrame.SUCCESS, out -> {}));
    while (awaitCall(usableAtStart)) {
      byte[] answer;
      try {
        answer = answer(claimCall(), view);
      } catch (EngineException e) { // one unreadable value leaves the others readable
        answer = failure(e.code(), e.detail(), Optional.of(e.key().orElseThrow(() -> e)));
      } catch (IOException | IllegalArgumentException e) {
        throw new EngineException(
            Code.MISUSE,
            ("The store in %s has refused a malformed request: %s. Use the levee command of the"
                    + " release that runs the store.")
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
      if (System.nanoTime() - since > timeout.toNanos()) {
        clientGone = true;
        throw new EngineException(
            Code.FAILED, "The other process has read nothing for " + timeout.toSeconds() + " s.");
      }
    }
  }

  private void requireRunning() {
    if (stopping.getAsBoolean()) {
      throw new EngineException(
          Code.CLOSED, "The store in " + directory + " was closed. Run the command again.");
    }
  }

  private DataInputStream claimCall() throws IOException {
    byte[] call = read(spool.call(number), SessionFrame.MAX_CALL_BYTES + 1);
    try {
      Files.delete(spool.call(number));
    } catch (NoSuchFileException e) {
      throw new EngineException(Code.FAILED, "The other process has withdrawn its request.", e);
    }
    if (call.length > SessionFrame.MAX_CALL_BYTES) {
      throw new IOException("it has more than " + SessionFrame.MAX_CALL_BYTES + " bytes");
    }
    return SessionFrame.open(call);
  }

  private byte[] answer(DataInputStream call, SessionSource.View view) throws IOException {
    byte kind = call.readByte();
    return SessionFrame.of(
        SessionFrame.SUCCESS,
        out -> {
          switch (kind) {
            case SessionFrame.PAGE -> writePage(call, view, out);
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
            task -> {
              Thread thread = new Thread(task, "levee-edit");
              thread.setDaemon(true);
              thread.start();
            });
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
        Spool.FAILURE,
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

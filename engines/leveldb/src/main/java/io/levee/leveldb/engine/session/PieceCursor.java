package io.levee.leveldb.engine.session;

import static io.levee.leveldb.engine.session.SessionFrame.writeBytes;

import io.levee.engine.KeyRange;
import io.levee.engine.ScanVisitor;
import io.levee.leveldb.engine.backup.ContentAddressedPiece;
import io.levee.leveldb.engine.backup.PieceCutter;
import io.levee.leveldb.engine.backup.PieceId;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Reads a session's whole snapshot in key order, and answers each call with the next pieces. */
final class PieceCursor {

  /** Unchanged pieces fill no answer, but the client reports progress and the store may close. */
  private static final long ANSWER_NANOS = 200_000_000;

  private final SessionSource.View view;
  private final Set<String> known;
  private final ScanVisitor visitor;
  private final PieceCutter cutter = new PieceCutter(this::add);
  private final List<Map.Entry<PieceId, byte[]>> pieces = new ArrayList<>();
  private byte[] next = {};
  private boolean ended;
  private long bytes;
  private long begunNanos;
  private boolean full;

  /** The pieces that are named in {@code known} are sent without their entries. */
  PieceCursor(SessionSource.View view, Set<String> known, UnaryOperator<ScanVisitor> filter) {
    visitor = filter.apply(this::visit);
    this.view = view;
    this.known = known;
  }

  void writeNext(DataOutputStream out) throws IOException {
    begunNanos = System.nanoTime();
    ended = ended || view.scan(KeyRange.closedOpen(next, SessionFrame.ALL_KEYS.end()), visitor);
    if (ended) {
      cutter.cut();
    }
    for (Map.Entry<PieceId, byte[]> piece : pieces) {
      out.writeBoolean(true);
      out.writeUTF(piece.getKey().name());
      out.writeInt(piece.getKey().length());
      writeBytes(out, piece.getValue());
    }
    out.writeBoolean(false);
    out.writeBoolean(ended);
    pieces.clear();
    bytes = 0;
    full = false;
  }

  private boolean visit(byte[] key, byte[] value) {
    cutter.add(key, value);
    next = Arrays.copyOf(key, key.length + 1);
    return !full;
  }

  private void add(ContentAddressedPiece piece) {
    byte[] content = known.contains(piece.name()) ? new byte[0] : piece.bytes();
    pieces.add(Map.entry(piece.id(), content));
    bytes += content.length;
    full = bytes >= SessionFrame.MAX_PAGE_BYTES || System.nanoTime() - begunNanos >= ANSWER_NANOS;
  }
}

package io.levee.spring.store.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.levee.store.BranchId;
import io.levee.store.Bytes;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A file of Narayana's transaction log, as {@code BasicAction.save_state} writes it.
 *
 * @param commit whether the decision is to commit. Narayana logs a rollback only if it has failed
 * @param awaited the branches that had yet to end, each with its store or database as Levee logged
 *     it. Those with a heuristic outcome are left out
 */
record LogEntry(boolean commit, Map<BranchId, String> awaited) {

  static final int FORMAT_ID = 131077;

  /** The length of the transaction's UID, which the node identifier follows in a global id. */
  static final int UID_BYTES = 28;

  private static final int XA_RECORD = 171;
  private static final int END_OF_LIST = 463;
  private static final int NO_HEURISTIC = 7;
  private static final Set<Integer> COMMITTING = Set.of(5, 6, 7, 12, 13, 14); // of ActionStatus
  private static final Set<Integer> ABORTING = Set.of(2, 3, 4, 11);

  /** Returns the name of the file that has the decision for {@code branch}. */
  static String fileName(BranchId branch) {
    ByteBuffer uid = branch.globalId().asBuffer();
    return LongStream.of(uid.getLong(), uid.getLong(), uid.getInt(), uid.getInt(), uid.getInt())
        .mapToObj(part -> Long.toString(part, 16))
        .collect(Collectors.joining("_"));
  }

  /** Throws {@link IllegalArgumentException} if the file is damaged. */
  static LogEntry read(Path file) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file));
    require(
        in.hasRemaining(),
        "it is empty, and one branch has ended. If a copy of this directory was upgraded first, it"
            + " has committed the transaction");
    try {
      in.getLong(); // the buffer's header
      require(text(in).equals("#ARJUNA#"), "it has no header");
      bytes(in); // the transaction
      bytes(in); // the process
      in.getLong(); // the time
      in.getInt(); // whether a branch has committed
      Map<BranchId, String> awaited = branches(in, file);
      if (in.getInt() > 0) {
        branches(in, file); // those with a heuristic outcome
      }
      int status = in.getInt();
      require(COMMITTING.contains(status) || ABORTING.contains(status), "its status is " + status);
      require(in.remaining() == 2 * Integer.BYTES, "it has the wrong length");
      return new LogEntry(COMMITTING.contains(status), awaited);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("it is cut short", e);
    }
  }

  private static Map<BranchId, String> branches(ByteBuffer in, Path file) {
    Map<BranchId, String> branches = new LinkedHashMap<>();
    for (int type = in.getInt(); type != END_OF_LIST; type = in.getInt()) {
      require(type == XA_RECORD, "it has a record of type " + type);
      int heuristic = in.getInt();
      in.getLong(); // whether it has committed, and whether the XID is Narayana's own
      int format = in.getInt();
      int global = in.getInt();
      int qualifier = in.getInt();
      byte[] data = bytes(in);
      require(
          global >= UID_BYTES && qualifier >= 0 && (long) global + qualifier <= data.length,
          "it has an invalid XID");
      BranchId id = branchId(format, data, global, qualifier);
      require(file.endsWith(fileName(id)), "it has a branch of another transaction");
      in.getInt(); // how the resource is recovered
      text(in); // the product's name
      String location = text(in);
      text(in); // the resource's name
      if (in.getInt() != 0) { // the serialized resource, after its class
        text(in);
        bytes(in);
      }
      bytes(in); // the record's own id and type
      text(in);
      if (heuristic == NO_HEURISTIC) {
        branches.put(id, location);
      }
    }
    return branches;
  }

  /** {@code data} starts with the global id, which the qualifier follows. */
  static BranchId branchId(int format, byte[] data, int global, int qualifier) {
    return new BranchId(
        format, Bytes.copyOf(data, 0, global), Bytes.copyOf(data, global, qualifier));
  }

  private static String text(ByteBuffer in) {
    return new String(bytes(in), UTF_8).replace("\0", "");
  }

  private static byte[] bytes(ByteBuffer in) {
    int length = in.getInt();
    require(length >= 0 && length <= in.remaining(), "it is cut short");
    byte[] padded = new byte[(length + 3) & ~3];
    in.get(padded);
    return Arrays.copyOf(padded, length);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}

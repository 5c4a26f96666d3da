package io.levee.leveldb.engine.migration;

import io.levee.engine.Batch;
import io.levee.leveldb.engine.index.IndexReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the large values that format 1 stored in {@code n.values} files, and moves them out. For
 * such a value the index holds a <i>place</i>: file, offset, length and checksum.
 */
public final class Format1Values {

  /** A value is lost for good. Any other {@link IOException} may be temporary. */
  public static final class Damaged extends IOException {
    private static final long serialVersionUID = 1L;

    Damaged(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** Receives the values that are moved. */
  public interface Target {

    /** Writes plain keys and values. */
    void write(Batch batch);

    /** Makes all writes so far durable and visible in the index. */
    void checkpoint();
  }

  private Format1Values() {}

  /** Whether {@code stored}, a value in the index, is a place. */
  public static boolean isPlace(byte[] stored) {
    return ValuePlace.of(stored).isPresent();
  }

  /**
   * Reads and verifies the value at the place {@code stored}.
   *
   * @throws Damaged if its file is missing, truncated or damaged
   */
  public static byte[] read(Path directory, byte[] stored) throws IOException {
    return ValueFile.read(directory, place(stored));
  }

  /** The length of the value at the place {@code stored}. */
  public static int length(byte[] stored) {
    return place(stored).length();
  }

  private static ValuePlace place(byte[] stored) {
    return ValuePlace.of(stored)
        .orElseThrow(() -> new IllegalArgumentException("Not a place in a value file"));
  }

  /**
   * Writes every live value to {@code target} and deletes the value files, a few at a time. Can be
   * interrupted anywhere and repeated. {@code index} must be up to date, with no other writer.
   *
   * @return a warning for each file that is kept because part of it cannot be read
   */
  public static List<String> moveAll(Path fencedPath, IndexReader index, Target target)
      throws IOException {
    return new ValueMover(fencedPath, index, target).moveAll();
  }
}

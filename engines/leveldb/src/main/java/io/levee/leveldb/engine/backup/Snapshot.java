package io.levee.leveldb.engine.backup;

import java.util.Set;

/** Reads all entries of an engine as of one moment during the call. */
public interface Snapshot {

  /** Receives the pieces in key order. */
  interface Receiver {

    /** Tells a running store's disk reserve, before {@link #begin}. */
    default void reserve(long reserveBytes) {}

    /** Called before the pieces, with an estimate of the bytes of all pieces. */
    void begin(long expectedBytes);

    /** A piece that the receiver does not have. */
    void changed(ContentAddressedPiece piece);

    /** A piece that the receiver has. */
    void unchanged(PieceId piece);
  }

  /**
   * Takes the snapshot and reports all of it.
   *
   * @param known the names of the pieces that the receiver has
   */
  void read(Set<String> known, Receiver receiver);
}

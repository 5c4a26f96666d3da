package io.levee.leveldb.engine.backup;

import io.levee.engine.EngineException;
import io.levee.engine.EngineException.Code;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/** A snapshot of a store that another process has open, received through a {@link Spool}. */
public final class RemoteSnapshot implements Snapshot {

  private final Path directory;
  private final Purpose purpose;
  private final Duration timeout;
  private long pieces;

  /** For one {@link #read} of the store in {@code directory}. */
  public RemoteSnapshot(Path directory) {
    this(directory, Purpose.BACKUP, Spool.TIMEOUT);
  }

  RemoteSnapshot(Path directory, Purpose purpose, Duration timeout) {
    this.purpose = purpose;
    this.directory = directory;
    this.timeout = timeout;
  }

  @Override
  public void read(Set<String> known, Receiver receiver) {
    String request =
        purpose == Purpose.INSPECTION
            ? purpose.word()
            : known.stream().limit(Spool.MAX_KNOWN_PIECES).collect(Collectors.joining("\n"));
    SpoolClient client = new SpoolClient(directory, purpose, timeout, request);
    try (client) {
      boolean ended = false;
      for (long number = 0; !ended; number++) {
        byte[] bytes = client.take(number);
        ended = receive(new DataInputStream(new ByteArrayInputStream(bytes)), known, receiver);
      }
    } catch (IOException | IllegalArgumentException e) {
      throw client.failure(e);
    }
  }

  /** Returns whether this part was the last. */
  private boolean receive(DataInputStream in, Set<String> known, Receiver receiver)
      throws IOException {
    while (in.available() > 0) {
      switch (in.readByte()) {
        case Spool.RESERVE -> receiver.reserve(in.readLong());
        case Spool.BEGIN -> receiver.begin(in.readLong());
        case Spool.UNCHANGED -> {
          PieceId id = readId(in);
          require(known.contains(id.name()));
          receiver.unchanged(id);
        }
        case Spool.CHANGED -> {
          PieceId id = readId(in);
          ContentAddressedPiece piece =
              new ContentAddressedPiece(id.name(), in.readNBytes(id.length()));
          require(piece.damage().isEmpty());
          receiver.changed(piece);
        }
        case Spool.END -> {
          require(in.readLong() == pieces);
          return true;
        }
        case Spool.FAILURE -> throw new EngineException(Code.valueOf(in.readUTF()), in.readUTF());
        default -> require(false);
      }
    }
    return false;
  }

  private PieceId readId(DataInputStream in) throws IOException {
    PieceId id = new PieceId(in.readUTF(), in.readInt());
    require(ContentAddressedPiece.NAME.matcher(id.name()).matches());
    pieces++;
    return id;
  }

  static void require(boolean intact) throws IOException {
    if (!intact) {
      throw new IOException("a part of its answer is damaged");
    }
  }
}

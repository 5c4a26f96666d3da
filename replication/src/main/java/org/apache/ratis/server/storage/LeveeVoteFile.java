package org.apache.ratis.server.storage;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Internal to Levee: replaces the code that writes Ratis's term and vote. Ratis 3.3.1 empties the
 * file on a full disk and does not sync its directory. It has no extension point for this, and the
 * class to override is package-private.
 */
public final class LeveeVoteFile extends RaftStorageMetadataFileImpl {
  /** Ratis replies, or asks for votes, only after this has returned. */
  public interface Writer {
    void write(long term, String votedFor) throws IOException;
  }

  private final Writer writer;
  private volatile RaftStorageMetadata current;

  private LeveeVoteFile(RaftStorageImpl storage, Writer writer) throws IOException {
    super(storage.getStorageDir().getMetaFile());
    this.writer = writer;
    this.current = storage.getMetadataFile().getMetadata();
  }

  /** Call while the state machine is initialized, which is before the node can vote. */
  public static void install(RaftStorage storage, Writer writer) throws IOException {
    try {
      Object ref = field(field(storage, "metaFile"), "ref");
      AtomicReference.class
          .getMethod("set", Object.class)
          .invoke(ref, new LeveeVoteFile((RaftStorageImpl) storage, writer));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("This version of Ratis is not supported. Use 3.3.1.", e);
    }
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  @Override
  public RaftStorageMetadata getMetadata() {
    return current;
  }

  @Override
  public synchronized void persist(RaftStorageMetadata next) throws IOException {
    if (!next.equals(current)) {
      writer.write(next.getTerm(), next.getVotedFor().toString());
      current = next;
    }
  }
}

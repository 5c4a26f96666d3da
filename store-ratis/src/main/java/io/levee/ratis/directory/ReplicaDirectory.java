package io.levee.ratis.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.store.StoreException;
import io.levee.store.StoreException.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The locked directory of a node.
 *
 * <pre>
 *   replica.properties   the node's {@link Identity}
 *   store/               its copy of the store
 *   raft/                Ratis's log, term and vote
 *   incoming/            a snapshot that is being received; deleted at a start
 *   installed/           a complete snapshot; replaces the store and the log at a start
 * </pre>
 */
public final class ReplicaDirectory implements AutoCloseable {

  public static final String IDENTITY = "replica.properties";

  private static final String STORE = "store";
  private static final String CONFIGURATION = "configuration";

  private final Path root;
  private final DirectoryLock lock;

  private ReplicaDirectory(Path root, DirectoryLock lock) {
    this.root = root;
    this.lock = lock;
  }

  /** Locks {@code path}, and creates it if it is missing. */
  public static ReplicaDirectory lock(Path path) throws IOException {
    if (Files.exists(path.resolve("CURRENT"))) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE,
          ("%s is itself a store, but a node keeps its store in the subdirectory 'store'. To seed a"
                  + " cluster, move it to NEW/store and start the node in NEW.")
              .formatted(path));
    }
    Path root = Files.createDirectories(path).toRealPath();
    requireRenamable(root.resolve(STORE));
    return new ReplicaDirectory(root, DirectoryLock.take(root));
  }

  private static void requireRenamable(Path store) throws IOException {
    if (Files.isSymbolicLink(store)
        || (Files.exists(store)
            && !Files.getFileStore(store).equals(Files.getFileStore(store.getParent())))) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE,
          ("%s is a link or a mount point, but a node must be able to replace it. Link or mount %s"
                  + " instead.")
              .formatted(store, store.getParent()));
    }
  }

  public Path root() {
    return root;
  }

  public Path store() {
    return root.resolve(STORE);
  }

  /** Whether {@link #store} has files of a store, be it a damaged one. */
  public boolean hasStore() throws IOException {
    return FileTrees.list(store()).stream()
        .map(file -> file.getFileName().toString())
        .anyMatch(name -> !name.matches("lost\\+found|levee\\..*|\\..*"));
  }

  public Path raft() {
    return root.resolve("raft");
  }

  public RaftFiles raftFiles(UUID clusterId) {
    return new RaftFiles(raft().resolve(clusterId.toString()));
  }

  /** Empty if no node has started here. */
  public Optional<Identity> readIdentity() throws IOException {
    Path file = root.resolve(IDENTITY);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(Identity.parse(Files.readString(file, ISO_8859_1)));
    } catch (IllegalArgumentException e) {
      throw damaged(IDENTITY + " is damaged or from a newer release", e);
    }
  }

  public void writeIdentity(Identity identity) throws IOException {
    FileTrees.write(root.resolve(IDENTITY), identity.toText().getBytes(ISO_8859_1));
    if (root.getParent() != null) {
      DurableFiles.forceIfPossible(root.getParent());
    }
  }

  public void deleteIdentity() throws IOException {
    FileTrees.delete(root.resolve(IDENTITY));
  }

  /** The error for a node that cannot go on with these files. {@code cause} may be null. */
  public StoreException damaged(String problem, Throwable cause) {
    return new StoreException(
        Code.CLUSTER_CONFIGURATION,
        ("The node's directory %s is unusable: %s. Replace the node: run 'levee cluster remove',"
                + " move the directory away, start the node, and run 'levee cluster add'.")
            .formatted(root, problem),
        cause);
  }

  /** Returns the empty place for the store of a snapshot. */
  public Path beginInstall() throws IOException {
    abortInstall();
    return incoming().resolve(STORE);
  }

  public void abortInstall() throws IOException {
    FileTrees.delete(incoming());
  }

  /** Makes the received snapshot the one that {@link #finishInstall} takes, also after a crash. */
  public void commitInstall(byte[] configuration) throws IOException {
    FileTrees.write(incoming().resolve(CONFIGURATION), configuration);
    FileTrees.move(incoming(), installed());
  }

  /**
   * Replaces the store and the log with a committed snapshot, if there is one. Neither may be open.
   * Can be repeated after a crash at any step.
   */
  public void finishInstall(UUID clusterId) throws IOException {
    abortInstall();
    Path received = installed().resolve(STORE);
    if (Files.exists(received)) {
      raftFiles(clusterId).reset(Files.readAllBytes(installed().resolve(CONFIGURATION)));
      if (Files.exists(store())) {
        FileTrees.move(store(), installed().resolve("replaced"));
      }
      FileTrees.move(received, store());
    }
    FileTrees.delete(installed());
  }

  /** Refuses a new node here if it would take someone's files for those of an install. */
  public void requireNoInstallFiles() {
    for (Path taken : List.of(incoming(), installed())) {
      if (Files.exists(taken, LinkOption.NOFOLLOW_LINKS)) {
        throw new StoreException(
            Code.DIRECTORY_UNUSABLE,
            "%s exists, but a node needs that name. Give the node a directory of its own."
                .formatted(taken));
      }
    }
  }

  /** Deletes what an interrupted set-up left, other than the store. */
  public void clearSetUp() throws IOException {
    abortInstall();
    FileTrees.delete(installed());
    FileTrees.delete(raft());
  }

  private Path incoming() {
    return root.resolve("incoming");
  }

  private Path installed() {
    return root.resolve("installed");
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}

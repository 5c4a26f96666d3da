package io.levee.ratis.directory;

import static io.levee.leveldb.engine.directory.BrokerLayout.STORE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.levee.leveldb.engine.backup.Rescue;
import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DirectoryLock;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.PrivateFiles;
import io.levee.leveldb.engine.directory.StoreDirectory;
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
 *   caught-up            when it was last up to date; see {@link Rescue}
 *   store/               its copy of the store
 *   raft/                Ratis's log, term and vote
 *   incoming/            a snapshot that is being received; deleted at a start
 *   installed/           a complete snapshot; replaces store/ and raft/ at a start
 *   damaged/             store/ and raft/ as they were before the node last healed itself
 * </pre>
 */
public final class ReplicaDirectory implements AutoCloseable {

  public static final String IDENTITY = BrokerLayout.NODE_FILE;

  private static final String RAFT = "raft";
  private static final String SET_ASIDE = "set-aside";

  /** In an install of replication format 1, in place of {@link #RAFT}. */
  private static final String CONFIGURATION = "configuration";

  private final Path root;
  private final DirectoryLock lock;

  private ReplicaDirectory(Path root, DirectoryLock lock) {
    this.root = root;
    this.lock = lock;
  }

  /** Locks {@code path}, and creates it if it is missing. */
  public static ReplicaDirectory lock(Path path) throws IOException {
    if (StoreDirectory.hasIndex(path)) {
      throw new StoreException(
          Code.DIRECTORY_UNUSABLE,
          ("%s is itself a store, but a node keeps its store in the subdirectory 'store'. To seed a"
                  + " cluster, move it to NEW/store and start the node in NEW.")
              .formatted(path));
    }
    Path root = PrivateFiles.createDirectories(path).toRealPath();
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
    return root.resolve(RAFT);
  }

  /** Creates the directory of a new Raft log. */
  public void createRaft() throws IOException {
    createPrivate(raft());
  }

  /** The root can be open to others, as a mount point or the directory of an older store is. */
  private Path createPrivate(Path directory) throws IOException {
    return Files.isDirectory(store())
        ? PrivateFiles.createCopyDirectories(directory, store())
        : PrivateFiles.createDirectories(directory);
  }

  public RaftFiles raftFiles(UUID clusterId) {
    return new RaftFiles(raft().resolve(clusterId.toString()));
  }

  /** Empty if no node has started here. Prefers the checksummed copy in the {@link NodeState}. */
  public Optional<Identity> readIdentity() throws IOException {
    Optional<Identity> copy = identityCopy();
    Optional<Identity> own;
    try {
      own = identityFile();
    } catch (IllegalArgumentException e) {
      if (copy.isEmpty()) {
        throw damaged(IDENTITY + " is damaged or from a newer release", e);
      }
      return copy;
    }
    // An unfinished set-up starts over, and another cluster's Raft files say nothing of this node.
    boolean ownCounts =
        own.isPresent()
            && (!own.get().formatted()
                || !own.get().clusterId().equals(copy.flatMap(Identity::clusterId)));
    return ownCounts ? own : copy;
  }

  /** Whether {@code replica.properties} is intact and holds {@code identity}. */
  public boolean hasIdentity(Identity identity) throws IOException {
    Path file = root.resolve(IDENTITY);
    return Files.exists(file)
        && RaftFiles.readUnlessUnreadable(file)
            .map(bytes -> new String(bytes, ISO_8859_1))
            .equals(Optional.of(identity.toText()));
  }

  private Optional<Identity> identityFile() throws IOException {
    Path file = root.resolve(IDENTITY);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    byte[] bytes =
        RaftFiles.readUnlessUnreadable(file)
            .orElseThrow(() -> new IllegalArgumentException("The disk cannot read it"));
    return Optional.of(Identity.parse(new String(bytes, ISO_8859_1)));
  }

  private Optional<Identity> identityCopy() throws IOException {
    for (Path group : FileTrees.list(raft())) {
      try {
        Optional<NodeState> state =
            Files.isDirectory(group) ? new RaftFiles(group).readState() : Optional.empty();
        if (state.isPresent()) {
          return state.map(NodeState::identity);
        }
      } catch (IllegalArgumentException e) {
        return Optional.empty(); // the check before Ratis starts reports the damage
      }
    }
    return Optional.empty();
  }

  public void writeIdentity(Identity identity) throws IOException {
    FileTrees.write(root.resolve(IDENTITY), identity.toText().getBytes(ISO_8859_1));
    if (root.getParent() != null) {
      DurableFiles.syncIfPossible(root.getParent());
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
    return createPrivate(incoming().resolve(STORE));
  }

  public void abortInstall() throws IOException {
    FileTrees.delete(incoming());
  }

  /** Returns the place for the Raft files that go with the received snapshot. */
  public RaftFiles incomingRaftFiles(UUID clusterId) throws IOException {
    return new RaftFiles(createPrivate(incoming().resolve(RAFT)).resolve(clusterId.toString()));
  }

  /**
   * Makes the received snapshot the one that {@link #finishInstall} takes, also after a crash.
   *
   * @param setAside whether to keep the replaced files, in place of an earlier set
   */
  public void commitInstall(boolean setAside) throws IOException {
    if (setAside) {
      FileTrees.delete(setAside());
      Files.createDirectory(incoming().resolve(SET_ASIDE));
      DurableFiles.sync(incoming());
    }
    FileTrees.move(incoming(), installed());
  }

  /**
   * Replaces the store and the Raft files with a committed snapshot, if there is one. Neither may
   * be open. Can be repeated after a crash at any step.
   */
  public void finishInstall(UUID clusterId) throws IOException {
    abortInstall();
    Path members = installed().resolve(CONFIGURATION);
    if (Files.exists(members) && Files.exists(installed().resolve(STORE))) {
      raftFiles(clusterId).deleteSegmentsBefore(Long.MAX_VALUE);
      raftFiles(clusterId).writeMembers(MemberList.parse(Files.readAllBytes(members)));
    }
    Path kept = installed().resolve(SET_ASIDE);
    for (String part : List.of(RAFT, STORE)) {
      if (Files.exists(installed().resolve(part))) {
        if (Files.exists(root.resolve(part), LinkOption.NOFOLLOW_LINKS)) {
          FileTrees.move(
              root.resolve(part),
              Files.exists(kept) ? kept.resolve(part) : installed().resolve("replaced-" + part));
        }
        FileTrees.move(installed().resolve(part), root.resolve(part));
      }
    }
    if (Files.exists(kept)) {
      FileTrees.move(kept, setAside());
    }
    FileTrees.delete(installed());
  }

  /** Refuses a new node here if it would take someone's files for those of an install. */
  public void requireNoInstallFiles() {
    for (Path taken : List.of(incoming(), installed(), setAside())) {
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
    FileTrees.delete(root.resolve(Rescue.FILE));
  }

  /** Where a node that has healed itself keeps its old files. */
  public Path setAside() {
    return root.resolve("damaged");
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

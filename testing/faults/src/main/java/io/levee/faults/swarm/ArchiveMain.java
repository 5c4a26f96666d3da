package io.levee.faults.swarm;

import io.levee.activemq.LeveePersistenceAdapter;
import io.levee.faults.system.PrivateFields;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.archive.ArchiveOptions;
import io.levee.store.ArchiveStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A {@link SwarmMain} whose stores write an archive. It adds the commands {@code await MILLIS} and
 * {@code scrub}.
 */
final class ArchiveMain {

  /** The answer to {@code await}. {@code commit} was the newest one before the wait. */
  record Awaited(
      boolean archived,
      long commit,
      long gaps,
      long archivedCommit,
      boolean restorable,
      boolean failing) {

    static Awaited parse(List<String> words) {
      return new Awaited(
          Boolean.parseBoolean(words.get(0)),
          Long.parseLong(words.get(1)),
          Long.parseLong(words.get(2)),
          Long.parseLong(words.get(3)),
          Boolean.parseBoolean(words.get(4)),
          Boolean.parseBoolean(words.get(5)));
    }
  }

  private ArchiveMain() {}

  public static void main(String[] args) throws Exception {
    SwarmMain.serve(args, ArchiveMain::open);
  }

  /**
   * Returns the last word of the command {@code open}.
   *
   * @param wakeEvery how many commits wake the archive's thread; 0 leaves it to its timer
   */
  static String format(ArchiveOptions options, int wakeEvery) {
    return "%s,%s,%s,%s,%s"
        .formatted(
            options.retentionMillis(),
            options.maxBytes(),
            options.maxBacklogBytes(),
            wakeEvery,
            options.directory());
  }

  private static FrontEnd open(Path home, Settings settings, boolean skipDamaged, String archive)
      throws Exception {
    if (archive.isEmpty()) {
      return SwarmMain.openPlain(home, settings, skipDamaged);
    }
    String[] fields =
        (archive.equals(SwarmMain.TRAINING)
                ? format(ArchiveOptions.of(Path.of(home + "-archive")), 1)
                : archive)
            .split(",", 5);
    ArchiveOptions options =
        new ArchiveOptions(
            Path.of(fields[4]),
            Long.parseLong(fields[0]),
            Long.parseLong(fields[1]),
            Long.parseLong(fields[2]));
    int wakeEvery = Integer.parseInt(fields[3]);
    if (settings.broker()) {
      LeveePersistenceAdapter adapter = adapter(options);
      FrontEnd broker = new BrokerFrontEnd(adapter, home, settings, skipDamaged);
      Object store = PrivateFields.read(adapter, "handle", "stores", "session", "gate", "store");
      return new Archiving(broker, (LevelDbMessageStore) store, wakeEvery);
    }
    LevelDbMessageStore store =
        LevelDbMessageStore.open(
            home, EmbeddedFrontEnd.options(settings, skipDamaged).withArchive(options));
    return new Archiving(new EmbeddedFrontEnd(store, settings), store, wakeEvery);
  }

  private static LeveePersistenceAdapter adapter(ArchiveOptions options) {
    LeveePersistenceAdapter adapter = new LeveePersistenceAdapter();
    adapter.setArchiveDirectory(options.directory().toString());
    adapter.setArchiveRetentionMillis(options.retentionMillis());
    adapter.setArchiveLimit(Long.toString(options.maxBytes()));
    adapter.setArchiveBacklog(Long.toString(options.maxBacklogBytes()));
    return adapter;
  }

  private static final class Archiving implements FrontEnd {
    private final FrontEnd frontEnd;
    private final LevelDbMessageStore store;
    private final int wakeEvery;
    private int commits;

    Archiving(FrontEnd frontEnd, LevelDbMessageStore store, int wakeEvery) {
      this.frontEnd = frontEnd;
      this.store = store;
      this.wakeEvery = wakeEvery;
    }

    @Override
    public List<String> commit(Transaction transaction, Consumer<Seen> received) throws Exception {
      List<String> ids = frontEnd.commit(transaction, received);
      if (wakeEvery > 0 && ++commits % wakeEvery == 0) {
        store.awaitArchived(Duration.ZERO);
      }
      return ids;
    }

    @Override
    public long lastCommit() {
      return frontEnd.lastCommit();
    }

    @Override
    public void read(Consumer<Seen> reader) throws Exception {
      frontEnd.read(reader);
    }

    @Override
    public String execute(String... words) throws Exception {
      if (words[0].equals("scrub")) {
        return store.scrubber().orElseThrow().startPass().get().findings().toString();
      }
      if (!words[0].equals("await")) {
        return frontEnd.execute(words);
      }
      long commit = store.status().commitNumber();
      boolean archived = store.awaitArchived(Duration.ofMillis(Long.parseLong(words[1])));
      ArchiveStatus status = store.archiveStatus().orElseThrow();
      return "%s %s %s %s %s %s %s"
          .formatted(
              archived,
              commit,
              status.gaps(),
              status.archivedCommit(),
              status.restorable(),
              !status.error().isEmpty(),
              status);
    }

    @Override
    public void close() throws Exception {
      frontEnd.close();
    }
  }
}

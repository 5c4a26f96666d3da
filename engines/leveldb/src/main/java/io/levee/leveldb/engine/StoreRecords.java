package io.levee.leveldb.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.stream.Collectors.joining;

import io.levee.leveldb.engine.directory.BrokerLayout;
import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Mount;
import io.levee.leveldb.engine.log.LogVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records outside a store that a broker or a program has it. A record is a text file with one
 * paragraph for the current store, and one for each of the last few before it:
 *
 * <pre>
 *   the store's path
 *   its mount point
 *   its {@link LogVersion} and its id, which a restore keeps, or "-"    not before 3.0
 *   the record's own path                                               not before 3.0
 * </pre>
 *
 * <p>A broker has one in its data directory. That may be on the store's volume too, so a store on a
 * volume of its own gets one elsewhere: in ActiveMQ's {@code conf} if that is writable, or else in
 * the user's state directory.
 */
public final class StoreRecords {

  private static final Logger LOG = LoggerFactory.getLogger(StoreRecords.class);

  private static final int MAX_ENTRIES = 8;
  private static final String NO_ID = "-";
  private static final Pattern VERSION =
      Pattern.compile("(\\p{XDigit}{1,16}) (\\d{1,18}) (\\d{1,18}) (\\S+)");

  /**
   * Where a record can be.
   *
   * @param forVolume whether it is written only if the store is on another mount
   * @param shared whether tests may use it too, so that only a lost mount counts
   */
  private record Place(Path file, boolean forVolume, boolean shared) {}

  /** {@code inherited} is true if the entry came with a copy of the whole data directory. */
  private record Entry(
      Place place,
      Path store,
      Path mount,
      Optional<LogVersion> version,
      String id,
      boolean inherited) {

    boolean isUnmounted() throws IOException {
      return !Mount.pointOf(mount).equals(mount);
    }

    /** Whether the store is deleted, or in a temporary directory of its own, as in a test. */
    boolean isDisposed() {
      Path temporary = temporary();
      return !Files.exists(store)
          || (store.startsWith(temporary)
              && !place
                  .file()
                  .startsWith(temporary.resolve(temporary.relativize(store).getName(0))));
    }

    boolean hasLogOf(Optional<LogVersion> other) {
      return other.isPresent()
          && version.map(LogVersion::logId).equals(other.map(LogVersion::logId));
    }

    /** Whether this store was restored or repaired from {@code former}, or took its place. */
    boolean succeeds(Entry former) {
      return store.equals(former.store) || (!id.equals(NO_ID) && id.equals(former.id));
    }

    String text() {
      return "%s\n%s\n%s\n%s\n"
          .formatted(
              store,
              mount,
              version
                  .map(v ->
                      Long.toHexString(v.logId())
                          + " "
                          + v.commits()
                          + " "
                          + v.segment()
                          + " "
                          + id)
                  .orElse(NO_ID),
              place.file());
    }
  }

  private final Path store;
  private final String owner;
  private final List<Place> places = new ArrayList<>();

  private StoreRecords(Path storeDirectory, String owner) {
    store = storeDirectory.toAbsolutePath().normalize();
    this.owner = owner;
  }

  /** For a store that is not recorded. */
  public static StoreRecords none(Path storeDirectory) {
    return new StoreRecords(storeDirectory, "");
  }

  /** The records of a broker, which may have a data directory of its own. */
  public static StoreRecords ofBroker(Path storeDirectory, Optional<Path> data) {
    StoreRecords records = new StoreRecords(storeDirectory, "broker");
    data.ifPresent(own -> records.places.add(new Place(own.resolve("levee-store"), false, false)));
    records.addPlaceForVolume(System.getProperty("activemq.conf", ""));
    return records;
  }

  /** The records of a program that embeds a store. */
  public static StoreRecords ofProgram(Path storeDirectory) {
    StoreRecords records = new StoreRecords(storeDirectory, "program");
    records.addPlaceForVolume("");
    return records;
  }

  private void addPlaceForVolume(String conf) {
    String name = "levee-store-" + UUID.nameUUIDFromBytes(store.toString().getBytes(UTF_8));
    if (!conf.isEmpty() && Files.isWritable(Path.of(conf))) {
      places.add(new Place(absolute(conf).resolve(name), true, false));
    } else if (!store.startsWith(temporary()) && !store.startsWith("/dev/shm")) {
      Optional.ofNullable(System.getenv("XDG_STATE_HOME"))
          .map(Path::of)
          .or(() -> Optional.of(Path.of(System.getProperty("user.home"), ".local", "state")))
          .filter(Path::isAbsolute) // a user without an account has the home "?"
          .ifPresent(state -> places.add(new Place(state.resolve("levee/" + name), true, true)));
    }
  }

  private static Path temporary() {
    return absolute(System.getProperty("java.io.tmpdir"));
  }

  private static Path absolute(String path) {
    return Path.of(path).toAbsolutePath().normalize();
  }

  /** Names the mount of the recorded store if it is gone. */
  public Optional<String> lostMount() throws IOException {
    for (Entry entry : current()) {
      if (entry.isUnmounted()) {
        return Optional.of(describe(entry));
      }
    }
    return Optional.empty();
  }

  /** Names the recorded store, unless that was given up for another directory. */
  public Optional<String> earlierStore() throws IOException {
    for (Entry entry : current()) {
      if (!entry.place().shared() && (entry.store().equals(store) || !entry.isDisposed())) {
        return Optional.of(describe(entry));
      }
    }
    return Optional.empty();
  }

  /** Names the recorded store if it still exists, and is not the one in this directory. */
  public Optional<String> otherStore() throws IOException {
    for (Entry entry : current()) {
      if (isElsewhere(entry)) {
        return Optional.of(describe(entry));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns a refusal if the store is older than a recorded one that still exists, or may exist on
   * a mount that is gone.
   */
  public Optional<String> outdated() throws IOException {
    for (Place place : places) {
      List<Entry> history = read(place);
      for (int at = 0; at < history.size(); at++) {
        Entry entry = history.get(at);
        if (!entry.inherited() && isNewer(history, at)) {
          return Optional.of(
              ("The store in %s is outdated, and would deliver consumed messages again: %s. %s To"
                      + " go back to the outdated store and leave the newer messages behind, %s.")
                  .formatted(
                      store,
                      describe(entry),
                      entry.isUnmounted() ? "Mount it." : "Use that newer store.",
                      howToForget()));
        }
      }
    }
    return Optional.empty();
  }

  /** Reads the entry's disk, which may hang, only if it can hold a newer state of this store. */
  private boolean isNewer(List<Entry> history, int at) throws IOException {
    Entry entry = history.get(at);
    Optional<LogVersion> ours = LogVersion.of(store);
    boolean samePath = entry.store().equals(store);
    boolean replaced =
        history.stream().skip(at + 1).anyMatch(old -> old.hasLogOf(ours) && entry.succeeds(old));
    if (entry.version().isPresent() && !replaced && !entry.hasLogOf(ours)) {
      // A store that the mount used to hide has a broker's lock file. A restore has none.
      return at == 0
          && samePath
          && Files.exists(store.resolveSibling(BrokerLayout.LOCK_FILE))
          && entry.isUnmounted();
    }
    if (entry.isUnmounted()) { // without a version, a current copy looks like what the mount hid
      return entry.version().map(last -> replaced || precedes(last)).orElse(samePath);
    }
    Optional<LogVersion> theirs =
        isElsewhere(entry) ? LogVersion.of(entry.store()) : Optional.empty();
    return replaced ? entry.hasLogOf(theirs) : theirs.filter(this::precedes).isPresent();
  }

  /** Reads this store after {@code other}, because both paths can lead to one running store. */
  private boolean precedes(LogVersion other) {
    return LogVersion.of(store).filter(ours -> ours.precedes(other)).isPresent();
  }

  private boolean isElsewhere(Entry entry) throws IOException {
    return !entry.isDisposed() && !Files.isSameFile(entry.store(), store);
  }

  /** The step after which no record stands in the way of the store in this directory. */
  public String howToForget() {
    return places.stream()
        .map(Place::file)
        .filter(Files::exists)
        .map(Path::toString)
        .collect(joining(" and ", "delete ", ""));
  }

  private String describe(Entry entry) throws IOException {
    return "%s records that this %s had one %s, on the mount %s%s"
        .formatted(
            entry.place().file(),
            owner,
            entry.store().equals(store) ? "there" : "in " + entry.store(),
            entry.mount(),
            entry.isUnmounted() ? ", which is not mounted" : "");
  }

  private List<Entry> current() throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Place place : places) {
      read(place).stream().findFirst().ifPresent(entries::add);
    }
    return entries;
  }

  /** The current store comes first. */
  private List<Entry> read(Place place) throws IOException {
    List<Entry> entries = new ArrayList<>();
    if (Files.exists(place.file())) {
      for (String paragraph : text(place).strip().split("\\r?\\n\\r?\\n", -1)) {
        entries.add(parse(place, paragraph));
      }
    }
    return entries;
  }

  private Entry parse(Place place, String paragraph) throws IOException {
    List<String> lines = paragraph.lines().map(String::strip).toList();
    if ((lines.size() != 2 && lines.size() != 4) || paragraph.contains("\0")) {
      // A damaged record still shows that there was a store.
      return new Entry(place, store, Mount.pointOf(store), Optional.empty(), NO_ID, false);
    }
    Matcher fields = VERSION.matcher(lines.size() == 4 ? lines.get(2) : "");
    Optional<LogVersion> version =
        fields.matches()
            ? Optional.of(
                new LogVersion(
                    Long.parseUnsignedLong(fields.group(1), 16),
                    Long.parseLong(fields.group(2)),
                    Long.parseLong(fields.group(3))))
            : Optional.empty();
    Path writtenTo = lines.size() == 4 ? absolute(lines.get(3)) : place.file();
    return new Entry(
        place,
        absolute(lines.get(0)),
        absolute(lines.get(1)),
        version,
        version.isPresent() ? fields.group(4) : NO_ID,
        Files.exists(writtenTo) && !Files.isSameFile(writtenTo, place.file()));
  }

  private static String text(Place place) throws IOException {
    return new String(Files.readAllBytes(place.file()), UTF_8);
  }

  /** Records the store as the current one. {@code id} is empty if the store is not open. */
  public void write(Optional<String> id) {
    update(id, false);
  }

  /** Records how far the current store has got. Does nothing if its disk has gone meanwhile. */
  public void advance() {
    update(Optional.empty(), true);
  }

  /** Only warns of a failure, because a store must also open on a full disk. */
  private void update(Optional<String> id, boolean onlyAdvance) {
    Optional<LogVersion> version = LogVersion.of(store);
    for (Place place : places) {
      try {
        Path mount = Mount.pointOf(store);
        List<Entry> history = new ArrayList<>(read(place));
        Optional<Entry> same = history.stream().filter(old -> old.hasLogOf(version)).findFirst();
        if (onlyAdvance && same.filter(old -> old.mount().equals(mount)).isEmpty()) {
          continue;
        }
        if (place.forVolume() && mount.equals(Mount.pointOf(place.file()))) {
          Files.deleteIfExists(place.file());
          continue;
        }
        history.removeIf(
            old -> old.inherited() || old.version().isEmpty() || old.hasLogOf(version));
        String known = id.or(() -> same.map(Entry::id)).orElse(NO_ID);
        history.addFirst(new Entry(place, store, mount, version, known, false));
        replace(place, history.stream().limit(MAX_ENTRIES).map(Entry::text).collect(joining("\n")));
      } catch (IOException e) {
        LOG.warn(
            "Cannot record the store in {}: {}. Make that directory writable, or set"
                + " createIfMissing=false, so that an unmounted disk cannot start an empty store.",
            place.file(),
            e.toString());
      }
    }
  }

  private static void replace(Place place, String text) throws IOException {
    Path file = place.file();
    if (!Files.exists(file) || !text(place).equals(text)) {
      Path next = file.resolveSibling(file.getFileName() + ".new");
      if (!Files.isDirectory(file.getParent())) {
        Files.createDirectories(file.getParent());
      }
      DurableFiles.sync(Files.writeString(next, text));
      Files.move(next, file, ATOMIC_MOVE);
      DurableFiles.sync(file.getParent());
    }
  }
}

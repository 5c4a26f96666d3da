package io.levee.leveldb.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.levee.leveldb.engine.directory.DurableFiles;
import io.levee.leveldb.engine.directory.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records outside a store that a broker or a program has it, and on which mount. A record is a file
 * of two lines: the store's path and its mount point.
 *
 * <p>A broker has one in its data directory. That may be on the store's volume too, so a store on a
 * volume of its own gets one elsewhere: in ActiveMQ's {@code conf} if that is writable, or else in
 * the user's state directory.
 */
public final class StoreRecords {

  private static final Logger LOG = LoggerFactory.getLogger(StoreRecords.class);

  /**
   * Where a record can be.
   *
   * @param forVolume whether it is written only if the store is on another mount
   * @param shared whether tests may use it too, so that only a lost mount counts
   */
  private record Place(Path file, boolean forVolume, boolean shared) {}

  private record Entry(Place place, Path store, Path mount) {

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
    for (Entry entry : entries()) {
      if (entry.isUnmounted()) {
        return Optional.of(describe(entry) + ", which is not mounted");
      }
    }
    return Optional.empty();
  }

  /** Names the recorded store, unless that was given up for another directory. */
  public Optional<String> earlierStore() throws IOException {
    return entries().stream()
        .filter(entry -> !entry.place().shared())
        .filter(entry -> entry.store().equals(store) || !entry.isDisposed())
        .map(this::describe)
        .findFirst();
  }

  /**
   * Refuses the store of the broker {@code owner} while this broker's own still exists. A standby
   * or a renamed broker has no other store, and so may take it over.
   */
  public void requireNoOtherStore(String owner) throws IOException {
    for (Entry entry : entries()) {
      if (!entry.isDisposed() && !Files.isSameFile(entry.store(), store)) {
        throw new IOException(
            ("The store in %s belongs to broker '%s', and %s. Nothing was changed. Correct the"
                    + " directory. To leave the former store deliberately, delete %s.")
                .formatted(store, owner, describe(entry), entry.place().file()));
      }
    }
  }

  private String describe(Entry entry) {
    return "%s records that this %s had one %s, on the mount %s"
        .formatted(
            entry.place().file(),
            owner,
            entry.store().equals(store) ? "there" : "in " + entry.store(),
            entry.mount());
  }

  /**
   * Refuses a store that the recorded mount used to hide, such as the original of a move to that
   * volume. A store that was restored or copied there is newer than the record.
   */
  public void requireNotBeneathMount() throws IOException {
    for (Entry entry : entries()) {
      if (entry.store().equals(store)
          && entry.isUnmounted()
          && Files.exists(store)
          && Files.getLastModifiedTime(store)
                  .compareTo(Files.getLastModifiedTime(entry.place().file()))
              < 0) {
        throw new IOException(
            ("The store in %s is outdated: %s, which is not mounted. Nothing was changed. Mount it."
                    + " To use the outdated store deliberately, touch its directory.")
                .formatted(store, describe(entry)));
      }
    }
  }

  private List<Entry> entries() throws IOException {
    List<Entry> entries = new ArrayList<>();
    for (Place place : places) {
      if (Files.exists(place.file())) {
        List<String> lines = read(place).lines().map(String::strip).toList();
        // A damaged record still shows that there was a store.
        boolean whole = lines.size() == 2 && lines.stream().noneMatch(line -> line.contains("\0"));
        entries.add(
            whole
                ? new Entry(place, absolute(lines.get(0)), absolute(lines.get(1)))
                : new Entry(place, store, Mount.pointOf(store)));
      }
    }
    return entries;
  }

  private static String read(Place place) throws IOException {
    return new String(Files.readAllBytes(place.file()), UTF_8);
  }

  /** Only warns of a failure, because a store must also open on a full disk. */
  public void write() {
    for (Place place : places) {
      try {
        Path mount = Mount.pointOf(store);
        if (place.forVolume() && mount.equals(Mount.pointOf(place.file()))) {
          Files.deleteIfExists(place.file());
        } else {
          replace(place, store + "\n" + mount + "\n");
        }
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
    if (!Files.exists(file) || !read(place).equals(text)) {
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

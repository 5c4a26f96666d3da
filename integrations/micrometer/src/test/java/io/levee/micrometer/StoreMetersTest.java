package io.levee.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.store.ArchiveStatus;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.Message;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.StoreTransaction;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreMetersTest {

  private static final Destination ORDERS = Destination.queue("orders");
  private static final Pattern METER = Pattern.compile("`(levee\\.[a-z.]+)`");

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @TempDir private Path directory;
  @AutoClose private MessageStore store;

  @BeforeEach
  void open() {
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);
    store.declare(ORDERS);
    new StoreMeters(store).bindTo(registry);
  }

  @Test
  void aStoreAtWorkIsSeen() {
    System.gc(); // a registry holds weakly what a meter reads
    for (int i = 0; i < 3; i++) {
      enqueue(9);
    }
    store.browse(ORDERS, PageRequest.first(10));

    assertThat(counter("levee.messages", "direction", "in")).isEqualTo(3);
    assertThat(counter("levee.traffic", "direction", "in")).isEqualTo(30);
    assertThat(counter("levee.transactions", "outcome", "committed")).isGreaterThanOrEqualTo(4);
    assertThat(registry.get("levee.sync").functionTimer().count()).isGreaterThanOrEqualTo(4);
    assertThat(registry.get("levee.commit").functionTimer().totalTime(TimeUnit.NANOSECONDS))
        .isPositive();
    assertThat(registry.get("levee.page").functionTimer().count()).isPositive();
    assertThat(registry.get("levee.commit.percentile").tag("phi", "0.99").gauge().value())
        .isPositive();
    assertThat(gauge("levee.disk.used")).isPositive();
    assertThat(gauge("levee.disk.reserve")).isEqualTo(512 << 20);
    assertThat(gauge("levee.failed")).isZero();
  }

  @Test
  void aScrubIsSeen() throws IOException {
    Path segment = directory.resolve("store/segment-0000000001");
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.write('X'); // the header, which holds no message
    }

    store.scrubber().orElseThrow().startPass().join();

    assertThat(registry.get("levee.scrub.damaged.files").tag("data", "dead").gauge().value())
        .isOne();
    assertThat(registry.get("levee.scrub.damaged.files").tag("data", "live").gauge().value())
        .isZero();
    assertThat(registry.get("levee.scrub.passes").functionCounter().count()).isOne();
    assertThat(registry.get("levee.scrub.read").functionCounter().count()).isPositive();
    assertThat(gauge("levee.scrub.last.end")).isPositive();
  }

  @Test
  void anArchiveIsSeenOnlyIfThereIsOne() throws Exception {
    assertThat(registry.find("levee.archive.lag").meters()).isEmpty();

    StoreOptions options = StoreOptions.DEFAULT.withArchive(directory.resolve("archive"));
    try (var archived = LevelDbMessageStore.open(directory.resolve("archived"), options)) {
      new StoreMeters(archived).bindTo(registry);
      assertThat(archived.awaitArchived(Duration.ofMinutes(2))).isTrue();

      assertThat(gauge("levee.archive.restorable")).isOne();
      assertThat(gauge("levee.archive.failing")).isZero();
    }
    assertThat(gauge("levee.archive.restorable")).isNaN();
  }

  @Test
  void eachArchiveMeterHasItsValue() {
    ArchiveStatus status = new ArchiveStatus(1, 2, 3_500, 4, 5, false, "No space left on device");
    new ArchiveMeters(() -> Optional.of(status), Tags.empty()).bindTo(registry);

    assertThat(registry.get("levee.archive.lag").timeGauge().value(TimeUnit.SECONDS))
        .isEqualTo(3.5);
    assertThat(Stream.of("lag.commits", "backlog", "gaps", "restorable", "failing"))
        .map(name -> gauge("levee.archive." + name))
        .containsExactly(2.0, 4.0, 5.0, 0.0, 1.0);
  }

  @Test
  void everyMeterHasAValueAndADescription() {

    assertThat(registry.getMeters())
        .isNotEmpty()
        .allSatisfy(meter -> {
          assertThat(meter.getId().getName()).startsWith("levee.");
          assertThat(meter.getId().getDescription()).isNotBlank();
          assertThat(meter.measure()).allSatisfy(each -> assertThat(each.getValue()).isFinite());
        });
  }

  @Test
  void everyMeterIsDocumented() throws IOException {
    new ArchiveMeters(Optional::empty, Tags.empty()).bindTo(registry);
    new FlowControlMeters(Optional::empty, Tags.empty()).bindTo(registry);
    PauseMeters pauses = new PauseMeters(() -> Optional.of(Set.of("queue://a")), Tags.empty());
    pauses.bindTo(registry);
    pauses.refresh();
    new QuotaMeters(
            Map.of("queue://orders", 1L), Map::of, () -> Map.of("queue://ticks", 0L), Tags.empty())
        .bindTo(registry);

    assertThat(documentedMeters())
        .isEqualTo(
            registry.getMeters().stream()
                .map(meter -> meter.getId().getName())
                .collect(Collectors.toCollection(TreeSet::new)));
  }

  /** The names in the second column of the table under "Metrics". */
  private static Set<String> documentedMeters() throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve("docs"))) {
      root = root.getParent();
    }
    String document = Files.readString(root.resolve("integrations/monitor/metrics.md"));
    return document
        .substring(document.indexOf("\n## Metrics\n"))
        .lines()
        .dropWhile(line -> !line.startsWith("|"))
        .takeWhile(line -> line.startsWith("|"))
        .flatMap(line -> METER.matcher(line.split("\\|", -1)[2]).results())
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void countsOutliveTheStoreAndGaugesDoNot() {
    enqueue(1);
    assertThat(counter("levee.messages", "direction", "in")).isEqualTo(1);

    store.close();

    assertThat(counter("levee.messages", "direction", "in")).isEqualTo(1);
    assertThat(gauge("levee.disk.used")).isNaN();
  }

  @Test
  void aStoreThatIsOpenedAgainTakesThePlaceOfTheOneBefore() {
    int meters = registry.getMeters().size();
    store.close();
    store = LevelDbMessageStore.open(directory.resolve("store"), StoreOptions.DEFAULT);

    new StoreMeters(store).bindTo(registry);

    assertThat(gauge("levee.failed")).isZero();
    assertThat(registry.getMeters()).hasSize(meters);
  }

  @Test
  void twoStoresAreToldApartByTheirTags() {
    new StoreMeters(() -> Optional.of(store.metrics()), Tags.of("store", "one")).bindTo(registry);
    new StoreMeters(Optional::empty, Tags.of("store", "two")).bindTo(registry);

    assertThat(registry.get("levee.failed").tag("store", "one").gauge().value()).isZero();
    assertThat(registry.get("levee.failed").tag("store", "two").gauge().value()).isNaN();
    assertThat(registry.getMeters()).extracting(Meter::getId).doesNotHaveDuplicates();
  }

  private double counter(String name, String tag, String value) {
    return registry.get(name).tag(tag, value).functionCounter().count();
  }

  private double gauge(String name) {
    return registry.get(name).gauge().value();
  }

  private void enqueue(int bodyBytes) {
    StoreTransaction transaction = store.begin();
    transaction.enqueue(ORDERS, Message.of(Bytes.utf8("h"), Bytes.wrap(new byte[bodyBytes])));
    transaction.commit();
  }
}

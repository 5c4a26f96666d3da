package io.levee.activemq.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.levee.activemq.Logged;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.activemq.store.PList;
import org.apache.activemq.store.PListEntry;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What ActiveMQ's own tests of temporary lists leave out: their disk space. */
final class TemporaryListsTest {

  private static final int ENTRIES = 3_000;
  private static final int ENTRY_BYTES = 10_000;

  @TempDir private Path directory;

  private final TemporaryLists lists = new TemporaryLists();

  @BeforeEach
  void start() throws IOException {
    lists.setDirectory(directory.toFile());
    lists.setDiskReserveBytes(0);
    lists.start();
  }

  @AfterEach
  void stop() throws IOException {
    lists.stop();
    assertThat(directory).isEmptyDirectory();
  }

  private static List<Object> fill(PList list) throws IOException {
    Random random = new Random(1); // what is random is not compressed
    List<Object> locators = new ArrayList<>();
    for (int number = 0; number < ENTRIES; number++) {
      byte[] bytes = new byte[ENTRY_BYTES];
      random.nextBytes(bytes);
      locators.add(list.addLast("id " + number, new ByteSequence(bytes)));
    }
    return locators;
  }

  @Test
  void nothingIsOnDiskBeforeTheFirstEntry() throws IOException {
    assertThat(lists.getPList("queue").iterator().hasNext()).isFalse();
    assertThat(lists.size()).isZero();
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aListThatIsNearlyDrainedGivesItsDiskSpaceBack() throws IOException {
    PList list = lists.getPList("queue");
    List<Object> locators = fill(list);
    assertThat(lists.size()).isGreaterThan((long) ENTRIES * ENTRY_BYTES / 2);

    for (Object locator : locators.subList(1, ENTRIES)) {
      assertThat(list.remove(locator)).isTrue();
    }

    assertThat(lists.size()).isBetween((long) ENTRY_BYTES, 2L << 20);
    assertThat(list.iterator().next().getId()).isEqualTo("id 0");
    list.remove(locators.get(0));
    assertThat(lists.size()).isZero();
  }

  @Test
  void listsGoOnWhenTheirDiskHasDroppedOutAndIsBack() throws IOException {
    PList list = lists.getPList("queue");
    list.addLast("before", new ByteSequence(new byte[10]));
    Path database = database();
    Path gone = Files.move(database, directory.resolve("gone"));
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThatThrownBy(() -> list.addLast("lost", new ByteSequence(new byte[10])))
          .isInstanceOf(IOException.class);
    }
    Files.move(gone, database);

    list.addLast("after", new ByteSequence(new byte[10]));
    List<String> ids = new ArrayList<>();
    list.iterator().forEachRemaining(entry -> ids.add(entry.getId()));
    assertThat(ids).containsExactly("before", "after");
  }

  private Path database() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.findFirst().orElseThrow();
    }
  }

  @Test
  void whoeverTakesOverKeepsItsListsWhenTheOneBeforeItStops() throws IOException {
    lists.getPList("queue").addLast("paused", new ByteSequence(new byte[10]));
    TemporaryLists next = new TemporaryLists();
    next.setDirectory(directory.toFile());
    next.setDiskReserveBytes(0);
    next.start();
    next.getPList("queue").addLast("next", new ByteSequence(new byte[10]));

    lists.stop();

    assertThat(database()).isNotEmptyDirectory();
    assertThat(next.getPList("queue").iterator().next().getId()).isEqualTo("next");
    next.stop();
  }

  @Test
  void whatIsLeftAtAStopIsGoneAtTheNextStart() throws IOException {
    lists.getPList("queue").addLast("id", new ByteSequence(new byte[10]));
    lists.stop();
    lists.start();

    assertThat(lists.getPList("queue").isEmpty()).isTrue();
    assertThat(lists.getPList("queue").iterator().hasNext()).isFalse();
  }

  @Test
  void belowTheDiskReserveSendersAreHeldBackAndWhatIsBeingMovedIsTaken() throws IOException {
    PList list = lists.getPList("queue");
    list.addLast("id", new ByteSequence(new byte[10]));
    lists.setLimitBytes(() -> 1L << 50);
    assertThat(lists.size()).isLessThan(1L << 40);

    long free = directory.toFile().getUsableSpace();
    lists.setDiskReserveBytes(free + free / 8);
    assertThat(lists.size()).isEqualTo(1L << 50);
    Object more = list.addLast("more", new ByteSequence(new byte[10]));
    assertThat(list.remove(more)).isTrue();
  }

  @Test
  void nothingIsAddedFarBelowTheDiskReserveAndWhatIsThereIsTaken() throws IOException {
    PList list = lists.getPList("queue");
    Object locator = list.addLast("id", new ByteSequence(new byte[10]));
    lists.setDiskReserveBytes(Long.MAX_VALUE);

    assertThatThrownBy(() -> list.addLast("more", new ByteSequence(new byte[10])))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("reserve");
    assertThat(list.size()).isOne();
    assertThat(list.remove(locator)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUnreadableEntryEndsAWalkAndStaysInTheList(boolean zeroed) throws IOException {
    Logged log = Logged.fromNowOn();
    PList list = lists.getPList("queue");
    list.addLast("id", new ByteSequence(new byte[100]));
    Path file = database().resolve("1.list");
    byte[] intact = Files.readAllBytes(file);
    byte[] damaged = zeroed ? new byte[intact.length] : intact.clone();
    damaged[50] ^= 1;
    Files.write(file, damaged);

    assertThat(list.iterator().hasNext()).isFalse();

    assertThat(log.has("Cannot read temporary list queue")).isTrue();
    Files.write(file, intact);
    assertThat(list.iterator().next().getId()).isEqualTo("id");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aListBehavesLikeOneInMemory(long seed) throws IOException {
    Random random = new Random(seed);
    PList list = lists.getPList("queue");
    List<PListEntry> model = new ArrayList<>();
    for (int step = 0; step < 1_500; step++) {
      int choice = random.nextInt(20);
      if (choice < 14) {
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(19))];
        random.nextBytes(bytes);
        ByteSequence content = new ByteSequence(bytes);
        String id = "id " + step;
        Object locator = choice == 0 ? list.addFirst(id, content) : list.addLast(id, content);
        model.add(choice == 0 ? 0 : model.size(), new PListEntry(id, content, locator));
      } else if (choice < 17 && !model.isEmpty()) {
        Object locator = model.remove(random.nextInt(model.size())).getLocator();
        assertThat(list.remove(locator)).isTrue();
        assertThat(list.remove(locator)).isFalse();
      } else {
        walk(list, model, random);
      }
      assertThat(list.size()).isEqualTo(model.size());
    }
    list.destroy();
    assertThat(lists.size()).isZero();
    assertThat(database()).isEmptyDirectory();
  }

  private static void walk(PList list, List<PListEntry> model, Random random) throws IOException {
    Iterator<PListEntry> actual = list.iterator();
    Iterator<PListEntry> expected = model.iterator();
    for (int left = random.nextInt(12); left > 0 && expected.hasNext(); left--) {
      PListEntry entry = actual.next();
      PListEntry same = expected.next();
      ByteSequence content = entry.getByteSequence();
      assertThat(entry.getId()).isEqualTo(same.getId());
      assertThat(ByteBuffer.wrap(content.getData(), content.getOffset(), content.getLength()))
          .isEqualTo(ByteBuffer.wrap(same.getByteSequence().getData()));
      if (random.nextBoolean()) {
        actual.remove();
        expected.remove();
      }
    }
    assertThat(actual.hasNext()).isEqualTo(expected.hasNext());
  }

  @Test
  void aLocatorRemovesOnlyItsOwnEntry() throws IOException {
    ByteSequence bytes = new ByteSequence(new byte[1]);
    Object foreign = lists.getPList("other").addLast("same", bytes);
    PList list = lists.getPList("queue");
    Object first = list.addLast("same", bytes);
    Object second = list.addLast("same", bytes);

    assertThat(list.remove(foreign)).isFalse();
    assertThat(list.remove(null)).as("a message that never left memory").isFalse();
    assertThat(list.remove(second)).isTrue();

    assertThat(list.size()).isEqualTo(1);
    assertThat(list.iterator().next().getLocator()).isEqualTo(first);
  }
}

package io.levee.leveldb.engine.index;

import static io.levee.leveldb.engine.StoreFiles.truncate;
import static io.levee.leveldb.engine.index.IndexFixture.assertCorrupt;
import static io.levee.leveldb.engine.index.IndexFixture.keys;
import static io.levee.leveldb.engine.index.IndexFixture.open;
import static io.levee.leveldb.engine.index.IndexFixture.put;
import static io.levee.leveldb.engine.index.IndexFixture.upTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.engine.directory.Epoch;
import io.levee.leveldb.engine.directory.NumberedFiles;
import io.levee.leveldb.engine.index.format.WalReader;
import io.levee.testkit.ForkedJvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was cut off after a close is missed, and no good store is ever refused for its marker. */
final class CloseMarkerTest {

  private static final int RECORDS = 20;

  @TempDir private Path temporary;
  private Path store;
  private Path marker;
  private Path log;

  @BeforeEach
  void closeAStoreWithALog() throws IOException {
    store = temporary.resolve("store");
    marker = store.resolve(CloseMarker.FILE);
    try (Index index = IndexFixture.createDefault(store)) {
      put(index, 1, RECORDS);
    }
    IndexFiles.markClosed(store);
    log = newest(NumberedFiles.LOG);
  }

  @Test
  void aMarkerIsThereBetweenACloseAndTheNextOpenOnly() throws IOException {
    assertThat(marker).content().startsWith("levee.closed 1\nMANIFEST-").contains(nameAndSize(log));

    try (Index index = open(store)) {
      assertThat(marker).doesNotExist();
      put(index, RECORDS + 1, RECORDS + 1);
    }
    assertThat(IndexFiles.markClosed(store)).isTrue();
    assertThat(marker).exists();
    assertThat(reopen().ignoredMarker()).isEmpty();
  }

  @Test
  void aLogThatWasCutBetweenTwoBatchesIsRefusedUntilTheMarkerIsDeleted() throws IOException {
    long whole = Files.size(log);
    truncate(log, Collections.max(recordEnds(log)));

    String said = log + " has " + Files.size(log) + " bytes instead of the " + whole;
    assertRefused(said);
    assertRefused("run 'levee repair'");

    Files.delete(marker);
    assertThat(keys(IndexFiles.validate(store))).isEqualTo(upTo(RECORDS - 1));
    assertThat(reopen().droppedTailBytes()).as("looks whole").isZero();
  }

  @Test
  @Tag("slow")
  void whereverALogIsCutItIsRefused() throws IOException {
    for (long length = Files.size(log) - 1; length >= 0; length--) {
      truncate(log, length);
      assertRefused(" has " + length + " bytes instead");
    }
  }

  @Test
  void aLogThatWasDeletedIsRefused() throws IOException {
    long bytes = Files.size(log);
    Files.delete(log);

    String said = log + " is missing; it had " + bytes + " bytes";
    assertRefused(said);
  }

  @Test
  void aManifestThatWasDeletedIsToldAsWithoutAMarker() throws IOException {
    Path manifest = newest(NumberedFiles.MANIFEST);
    Files.delete(manifest);

    assertRefused(manifest + ", named in CURRENT, is missing");
  }

  @Test
  void aManifestThatWasCutBetweenTwoEditsIsRefused() throws IOException {
    Path manifest = newest(NumberedFiles.MANIFEST);
    for (long end : recordEnds(manifest)) {
      byte[] bytes = Files.readAllBytes(manifest);
      truncate(manifest, end);
      assertRefused(manifest + " has " + end + " bytes");
      Files.write(manifest, bytes);
    }
    assertThat(reopen().ignoredMarker()).isEmpty();
  }

  @Test
  void aBitThatFlipsInTheLastBatchIsNoTornTail() throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    bytes[bytes.length - 1] ^= 1;
    Files.write(log, bytes);

    assertRefused(log + " cannot be read in its last ");
  }

  @Test
  void noEmptyStoreIsMadeWhereOneWasClosed() throws IOException {
    for (Path file : IndexFixture.regularFiles(store)) {
      if (!file.equals(marker)) {
        Files.delete(file);
      }
    }

    assertCorrupt(store, "a store was closed here", () -> IndexFiles.requireNoStore(store));
    Files.delete(marker);
    IndexFiles.requireNoStore(store);
  }

  @Test
  void aRefusedOpenLeavesTheMarker() throws IOException {
    byte[] note = Files.readAllBytes(marker);
    Path aside = temporary.resolve("aside");
    Files.move(log, aside);
    assertRefused(log + " is missing");
    assertThat(marker).hasBinaryContent(note);

    Files.move(aside, log);
    assertThat(reopen().ignoredMarker()).isEmpty();
  }

  @Test
  void everyBitThatFlipsInAMarkerIsSeenAndNothingIsRefused() throws IOException {
    byte[] note = Files.readAllBytes(marker);
    for (int at = 0; at < note.length; at++) {
      byte[] flipped = note.clone();
      flipped[at] ^= (byte) (1 << at % 8);
      Files.write(marker, flipped);
      CloseMarker read = CloseMarker.read(store);
      assertThat(read.distrust()).as("byte " + at).contains(marker + " is damaged");
      read.requireLengths();
    }
    assertThat(reopen().ignoredMarker()).contains(marker + " is damaged");
    assertThat(reopen().ignoredMarker()).as("the next marker is a good one").isEmpty();
  }

  @Test
  void aMarkerThatIsNotAllThereIsIgnored() throws IOException {
    byte[] note = Files.readAllBytes(marker);
    for (int length = 0; length < note.length; length++) {
      Files.write(marker, Arrays.copyOf(note, length));
      assertThat(CloseMarker.read(store).distrust()).isPresent();
    }
    assertThat(reopen().ignoredMarker()).isPresent();
  }

  @Test
  void aMarkerThatAnOpenLeftBehindWithoutReadingItIsIgnored() throws IOException {
    byte[] older = Files.readAllBytes(marker);
    reopen();
    Files.write(marker, older);

    assertThat(reopen().ignoredMarker().orElseThrow()).contains(marker + " refers to MANIFEST-");
  }

  @Test
  void aStoreWithoutAMarkerIsNotRefused() throws IOException {
    Files.delete(marker);

    IndexFiles files = reopen();
    assertThat(files.wasClosed()).isFalse();
    assertThat(files.ignoredMarker()).isEmpty();
    assertThat(files.droppedTailBytes()).isZero();
    assertThat(files.missingOperations()).isZero();
  }

  @Test
  void aCopyOfAClosedStoreOpens() throws IOException {
    Path copy = IndexFixture.copy(store, temporary.resolve("copy"));

    assertThat(IndexFiles.validate(copy).wasClosed()).isTrue();
    try (Index index = open(copy)) {
      assertThat(keys(index)).isEqualTo(upTo(RECORDS));
    }
  }

  @Test
  void aLogThatACopyHasPaddedWithZerosIsNotRefused() throws IOException {
    Files.write(log, Arrays.copyOf(Files.readAllBytes(log), 1 << 20));

    assertThat(reopen().droppedTailBytes()).isZero();
  }

  @Test
  void aCloseThatWasKilledBeforeItsMarkerWasInPlaceLeavesNothingBehind() throws IOException {
    Path unfinished = store.resolve(CloseMarker.FILE + ".new");
    Files.move(marker, unfinished);
    truncate(unfinished, 10);

    assertThat(reopen().ignoredMarker()).isEmpty();
    assertThat(unfinished).doesNotExist();
  }

  @Test
  @Tag("slow")
  void aKilledProcessLeavesNoMarker() throws IOException {
    try (ForkedJvm writer = ForkedJvm.start(IndexFixture.class, store.toString())) {
      writer.awaitLine("wrote 100");
      assertThat(marker).doesNotExist();
      writer.kill();
    }
    assertThat(marker).doesNotExist();
    assertThat(reopen().ignoredMarker()).isEmpty();
    assertThat(marker).exists();
  }

  @Test
  void preparingAClosedStoreOnlyDeletesTheMarker() throws IOException {
    Path sameLog = Files.createLink(temporary.resolve("log"), log);
    Map<Path, ByteBuffer> expected = IndexFixture.contents(store);
    expected.remove(marker.getFileName());

    IndexFiles.validate(store).prepare(Epoch.raise(store));

    assertThat(IndexFixture.contents(store)).isEqualTo(expected);
    assertThat(Files.isSameFile(log, sameLog)).isTrue();
  }

  @Test
  void aValueFileThatWasDeletedIsRefused() throws IOException {
    Path values = Files.write(store.resolve("1000000000.values"), new byte[10]);
    IndexFiles.markClosed(store);
    Files.delete(values);

    assertRefused(values + " is missing; it had 10 bytes");
  }

  @Test
  void anInterruptedThreadLeavesAMarkerAllTheSame() throws IOException {
    open(store).close();
    Thread.currentThread().interrupt();
    IndexFiles.markClosed(store);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(reopen().wasClosed()).isTrue();
  }

  private IndexFiles reopen() throws IOException {
    IndexFiles files = IndexFiles.validateWithOptionalLog(store);
    open(store).close();
    assertThat(IndexFiles.markClosed(store)).isTrue();
    return files;
  }

  private static List<Long> recordEnds(Path file) throws IOException {
    List<Long> begins = new ArrayList<>();
    WalReader.read(file, 1, (offset, head, gap) -> begins.add(offset));
    return begins;
  }

  private static String nameAndSize(Path file) throws IOException {
    return file.getFileName() + " " + Files.size(file) + "\n";
  }

  private void assertRefused(String part) throws IOException {
    assertCorrupt(store, part, () -> IndexFiles.validate(store));
  }

  private Path newest(Pattern name) throws IOException {
    return IndexFixture.newest(store, name);
  }
}

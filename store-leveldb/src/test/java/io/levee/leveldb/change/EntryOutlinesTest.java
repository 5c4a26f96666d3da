package io.levee.leveldb.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.levee.leveldb.key.EntryRecord;
import io.levee.leveldb.key.Keys;
import io.levee.store.Bytes;
import io.levee.store.Position;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is known of a message is what the last batch left of it, whatever readers bring. */
class EntryOutlinesTest {

  private static final Position FIRST = new Position(1, 0, 1);

  /** Has the same place as {@link #FIRST}. */
  private static final Position NEIGHBOUR = new Position(1, 0, 1 + (1 << 14));

  private final EntryOutlines outlines = new EntryOutlines();

  @Test
  void aStoredMessageIsKnownWithoutItsBytes() {
    store(FIRST, message("abc"));

    EntryOutline outline = outlines.find(FIRST).orElseThrow();
    assertThat(outline.countedBytes()).isEqualTo(4);
    assertThat(outline.entry()).isEqualTo(message("abc").withoutBytes());
  }

  @Test
  void aDeletedMessageIsNotKnown() {
    store(FIRST, message("abc"));
    delete(FIRST);

    assertThat(outlines.find(FIRST)).isEmpty();
  }

  @Test
  void aMessageThatTheSameBatchStoredAndDeletedIsNotKnown() {
    outlines.stored(FIRST, message("abc"));
    delete(FIRST);

    assertThat(outlines.find(FIRST)).isEmpty();
  }

  @Test
  void aMessageThatIsStoredAnewCountsForItsNewBytes() {
    store(FIRST, message("abc"));
    store(FIRST, message("abcdef"));

    assertThat(bytes(FIRST)).contains(7L);
  }

  @Test
  void whatAReaderFoundIsKnown() {
    outlines.read(FIRST, message("abc"), outlines.batches());

    assertThat(bytes(FIRST)).contains(4L);
  }

  @Test
  void aReaderThatBeganBeforeTheDeletionBringsNothingBack() {
    store(FIRST, message("abc"));
    long seen = outlines.batches();
    delete(FIRST);
    outlines.read(FIRST, message("abc"), seen);

    assertThat(outlines.find(FIRST)).isEmpty();
  }

  @Test
  void aReaderThatCannotSeeAnUnconfirmedDeletionBringsNothingBack() {
    store(FIRST, message("abc"));
    outlines.written(Keys.entry(FIRST), true);
    outlines.endBatch();
    outlines.read(FIRST, message("abc"), outlines.batches());

    assertThat(outlines.find(FIRST)).isEmpty();
  }

  @Test
  void aReaderThatBeganBeforeAChangeDoesNotUndoIt() {
    store(FIRST, message("abc"));
    long seen = outlines.batches();
    store(FIRST, message("abcdef"));
    outlines.read(FIRST, message("abc"), seen);

    assertThat(bytes(FIRST)).contains(7L);
  }

  @Test
  void theDeletionIsRememberedWhenAnotherMessageTakesThePlace() {
    long seen = outlines.batches();
    delete(FIRST);
    outlines.read(NEIGHBOUR, message("abcdef"), outlines.batches());
    outlines.read(FIRST, message("abc"), seen);

    assertThat(outlines.find(FIRST)).isEmpty();
    assertThat(bytes(NEIGHBOUR)).contains(7L);
  }

  @Test
  void aDeletionKeepsAnotherMessageInItsPlace() {
    store(FIRST, message("abc"));
    store(NEIGHBOUR, message("abcdef"));
    long seen = outlines.batches();
    delete(FIRST);
    outlines.read(FIRST, message("abc"), seen);

    assertThat(outlines.find(FIRST)).isEmpty();
    assertThat(bytes(NEIGHBOUR)).contains(7L);
  }

  @Test
  void twoMessagesOfOnePlaceAreNotTakenForEachOther() {
    store(FIRST, message("abc"));
    store(NEIGHBOUR, message("abcdef"));

    assertThat(outlines.find(FIRST)).isEmpty();
    assertThat(bytes(NEIGHBOUR)).contains(7L);
  }

  @Test
  void otherKeysThanThoseOfMessagesChangeNothing() {
    store(FIRST, message("abc"));
    outlines.written(Keys.redelivery(FIRST), true);
    outlines.endBatch();
    outlines.batchVisible();

    assertThat(bytes(FIRST)).contains(4L);
  }

  private void store(Position position, EntryRecord entry) {
    outlines.stored(position, entry);
    outlines.written(Keys.entry(position), false);
    outlines.endBatch();
    outlines.batchVisible();
  }

  private void delete(Position position) {
    outlines.written(Keys.entry(position), true);
    outlines.endBatch();
    outlines.batchVisible();
  }

  private Optional<Long> bytes(Position position) {
    return outlines.find(position).map(EntryOutline::countedBytes);
  }

  private static EntryRecord message(String body) {
    return new EntryRecord(
        Bytes.utf8("h"),
        Bytes.utf8(body),
        body.length(),
        1_000,
        0,
        Optional.empty(),
        0,
        0,
        0,
        EntryRecord.DENSE);
  }
}

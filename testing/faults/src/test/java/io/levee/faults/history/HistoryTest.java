package io.levee.faults.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {
  private static final Item ITEM = new Item("orders", "p", 1);

  @TempDir Path directory;

  @Test
  void followsAnotherWriterAndWaitsForTheEndOfALine() throws IOException {
    Path file = directory.resolve("history.txt");
    try (History reader = new History(file);
        History writer = new History(file)) {
      String transaction = writer.begin("client", Event.SEND, List.of(ITEM));
      Files.writeString(
          file,
          Instant.now() + " client " + transaction + " COMMITTED ",
          StandardOpenOption.APPEND);
      assertThat(reader.commits("client")).isZero();

      Files.writeString(file, "\n", StandardOpenOption.APPEND);
      writer.report(Finding.STALLED, "two\nlines");
      writer.report(Finding.LOST, "a read", List.of(ITEM));

      assertThat(reader.commits("client")).isOne();
      assertThat(reader.findings())
          .extracting(Entry::detail)
          .containsExactly("a read: 1, such as [orders/p#1]", "two lines");
    }
  }

  @Test
  void dropsAnEntryThatAKillHasCutOff() throws IOException {
    Path file = directory.resolve("history.txt");
    try (History history = new History(file)) {
      Files.writeString(file, "\t" + Instant.now() + " client 1 SEND ord");
      history.note("a\ttab");

      assertThat(history.entries(0)).extracting(Entry::detail).containsExactly("a tab");
    }
  }

  @Test
  void aTraceHasTheItemsTransactionsAndTheFaultsBeforeThem() throws IOException {
    try (History history = new History(directory.resolve("history.txt"))) {
      history.write("campaign", Entry.NONE, Event.FAULT, "old");
      history.write("campaign", Entry.NONE, Event.FAULT, "kill");
      history.consumed("other", List.of(new Item("orders", "p", 2)));
      history.consumed("client", List.of(ITEM));

      assertThat(
              history.trace(ITEM).stream()
                  .map(Entry::parse)
                  .map(entry -> entry.event() + " " + entry.detail()))
          .containsExactly("FAULT kill", "RECEIVE orders/p#1", "COMMITTED ");
    }
  }
}

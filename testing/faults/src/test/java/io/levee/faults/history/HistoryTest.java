package io.levee.faults.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest extends HistoryCase {
  private static final Item ITEM = new Item("orders", "p", 1);

  @Test
  void followsAnotherWriterAndWaitsForTheEndOfALine() throws IOException {
    Path file = history.file();
    try (History reader = new History(file)) {
      String transaction = history.begin("client", Event.SEND, List.of(ITEM));
      String line = Instant.now() + " client " + transaction + " COMMITTED ";
      Files.writeString(file, line, StandardOpenOption.APPEND);
      assertThat(reader.commits("client")).isZero();

      Files.writeString(file, "\n", StandardOpenOption.APPEND);
      history.report(Finding.STALLED, "two\nlines");
      history.report(Finding.LOST, "a read", List.of(ITEM));

      assertThat(reader.commits("client")).isOne();
      assertThat(reader.findings())
          .extracting(Entry::detail)
          .containsExactly("a read: 1, such as [orders/p#1]", "two lines");
    }
  }

  @Test
  void dropsAnEntryThatAKillHasCutOff() throws IOException {
    Files.writeString(history.file(), "\t" + Instant.now() + " client 1 SEND ord");
    history.note("a\ttab");

    assertThat(history.entries(0)).extracting(Entry::detail).containsExactly("a tab");
  }

  @Test
  void aTraceHasTheItemsTransactionsAndTheFaultsBeforeThem() {
    history.write("campaign", Entry.NONE, Event.FAULT, "old");
    history.write("campaign", Entry.NONE, Event.FAULT, "kill");
    history.consumed("other", List.of(new Item("orders", "p", 2)));
    history.consumed("client", List.of(ITEM));

    assertThat(history.trace(ITEM))
        .map(Entry::parse)
        .map(entry -> entry.event() + " " + entry.detail())
        .containsExactly("FAULT kill", "RECEIVE orders/p#1", "COMMITTED ");
  }
}

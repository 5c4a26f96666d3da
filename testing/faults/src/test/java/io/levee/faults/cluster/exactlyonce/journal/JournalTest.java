package io.levee.faults.cluster.exactlyonce.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {

  private Path file;

  @BeforeEach
  void writeJournal(@TempDir Path directory) throws IOException {
    file = directory.resolve("journal.txt");
    try (Journal journal = new Journal(file)) {
      journal.write("a", "t1", Event.RECEIVED, "7");
      journal.write("b", "t2", Event.ROLLED_BACK, "two\nlines");
      journal.write("campaign", Entry.NO_TRANSACTION, Event.FAULT, "kill");
      journal.write("a", "t1", Event.TIMED_OUT, "");
      journal.write("a", "t1", Event.ROLLED_BACK, "");
      journal.write("b", "t3", Event.RECEIVED, "7");
    }
  }

  @Test
  void countsTimeoutsAndEmptyTransactionsSeparately() throws IOException {
    try (JournalReader reader = new JournalReader(file)) {
      assertThat(reader.attempts())
          .containsExactly(
              new Attempt("t1", "a", 7, true, Optional.of(Event.ROLLED_BACK)),
              new Attempt("t3", "b", 7, false, Optional.empty()));
      assertThat(reader.timeouts("a")).isEqualTo(1);
      assertThat(reader.emptyRollbacks()).isEqualTo(1);
    }
  }

  @Test
  void readsAnEntryOnlyWhenItIsComplete() throws IOException {
    try (JournalReader reader = new JournalReader(file)) {
      Files.writeString(file, "12:00:00.000 b t3 COMM", StandardOpenOption.APPEND);
      assertThat(reader.commits("b")).isZero();
      Files.writeString(file, "ITTED \n", StandardOpenOption.APPEND);
      assertThat(reader.commits("b")).isEqualTo(1);
    }
  }

  @Test
  void aHistoryHasTheOrdersTransactionsAndTheFaults() throws IOException {
    assertThat(Histories.of(List.of(7L), file))
        .extracting(line -> line.substring(line.indexOf(' ')).strip())
        .containsExactly(
            "order 7",
            "a t1 RECEIVED 7",
            "campaign - FAULT kill",
            "a t1 TIMED_OUT",
            "a t1 ROLLED_BACK",
            "b t3 RECEIVED 7");
  }
}
